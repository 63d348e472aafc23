package io.muster.service.outbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.job.JobType;
import io.muster.service.topic.Retention;
import io.muster.service.workflow.StartOptions;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The outbox under faults of the cluster and of the database. */
@Tag("deep")
class OutboxFaultsTest extends OutboxFixture {
    @Test
    void aTransactionCommitsWithoutAQuorumAndIsRelayedLater() throws SQLException {
        open();
        cluster.sim().ids().forEach(cluster.sim()::crash);
        cluster.sim().restart("n1");
        Duration before = cluster.sim().now();
        ConnectionOutbox writer = writer();
        writeEveryKind(writer, "x");
        writer.commit();
        assertEquals(0, cluster.sim().now().minus(before).toMillis());

        pass(35);
        assertTrue(
                services().stalls().toString().contains("outbox makes no progress"),
                services().stalls()::toString);
        assertEquals(6, metric("muster_outbox_rows"));
        cluster.sim().jump(Duration.ofDays(2));
        cluster.sim().restart("n2");
        cluster.sim().restart("n3");
        pass(25);

        assertEquals(List.of(), dead());
        assertEquals(Optional.of("x first"), workflow("x").poll());
        assertEquals(List.of("x"), published("t"));
        assertEquals(List.of(), services().stalls());
    }

    @Test
    void eachRowTakesEffectOnceIfItsDeletionFailsOnAllNodesThatThenCrash() throws SQLException {
        open();
        services().workflows().start(Collect.class, "w", "w");
        fails = sql -> sql.startsWith(DELETE);
        JobType<String> job = services().jobs().of(Mailer::send);
        for (Consumer<OutboxWriter> call : List.<Consumer<OutboxWriter>>of(
                writer -> writer.signal(workflow("w"), "item", "x"),
                writer ->
                        writer.enqueue(job, "k", "x", StartOptions.DEFAULT.withIfClosed(StartOptions.IfClosed.REPLACE)),
                writer -> writer.tell(inbox(), inbox -> inbox.add("x")),
                writer -> writer.publish(topic("t"), "x"))) {
            ConnectionOutbox writer = writer();
            call.accept(writer);
            writer.commit();
        }
        pass(5);
        assertEquals(List.of(4, 1), List.of(rows(), mails.size()));
        cluster.sim().ids().forEach(cluster.sim()::crash);
        fails = sql -> false;
        cluster.sim().ids().forEach(cluster.sim()::restart);
        pass(15);
        workflow("w").signal("item", "end", null);
        pass(1);

        assertEquals(0, rows());
        assertEquals(Optional.of("w x"), workflow("w").poll());
        assertEquals(List.of(List.of("x"), List.of("x"), List.of("x")), List.of(mails, told, published("t")));
    }

    @Test
    void afterAnOutageBeyondTheIdempotencyWindowOnlyARowInDoubtNeedsAnOperator() throws SQLException {
        open();
        fails = sql -> sql.startsWith(DELETE);
        publish("t", "sent");
        pass(0.5);
        fails = sql -> !sql.startsWith("insert");
        publish("t", "unsent");
        cluster.sim().crash("n1");
        cluster.sim().jump(Duration.ofDays(2));
        pass(20);
        assertTrue(services().stalls().toString().contains("a planned outage"));
        fails = sql -> false;
        pass(5);

        assertEquals(List.of("sent", "unsent"), published("t"));
        assertEquals(1, dead().size());
        assertTrue(dead().getFirst().failure().startsWith("MUSTER-0925"), dead()::toString);
    }

    @Test
    void aNodeThatOutlastsTheOutageDeletesTheRowThatItHasDelivered() throws SQLException {
        open();
        fails = sql -> sql.startsWith(DELETE);
        publish("t", "sent");
        pass(0.5);
        fails = sql -> true;
        cluster.sim().jump(Duration.ofDays(2));
        fails = sql -> false;
        pass(10);

        assertEquals(List.of("sent"), published("t"));
        assertEquals(0, rows());
    }

    @Test
    void aFullTopicDelaysOnlyItsOwnTransactionsAndIsNoRefusal() throws SQLException {
        open();
        String large = "x".repeat(600);
        topic("full").retain(new Retention(Duration.ofDays(9), 1024, Retention.Policy.REFUSE));
        publish("full", large, large, "last");
        publish("t", "other");
        pass(3);
        assertEquals(List.of("other"), published("t"));
        cluster.sim().jump(Duration.ofDays(2));
        pass(12);
        assertEquals(List.of(large), published("full"));

        topic("full").retain(Retention.DEFAULT);
        pass(12);

        assertEquals(List.of(large, large, "last"), published("full"));
    }

    @Test
    void underFaultsEachCommittedMessageArrivesOnceAndInTheOrderOfItsTransaction() throws SQLException {
        open();
        SplittableRandom random = new SplittableRandom(1);
        fails = sql -> !sql.startsWith("insert") && random.nextInt(40) == 0;
        List<String> items = IntStream.range(0, 20).mapToObj(Integer::toString).toList();
        for (int round = 0; round < 6; round++) {
            publish("t" + round, items.toArray(String[]::new));
            pass(random.nextDouble(0.05));
            cluster.strike(random);
        }
        fails = sql -> false;
        pass(25);

        IntStream.range(0, 6).forEach(round -> assertEquals(items, published("t" + round)));
        assertEquals(0, rows());
    }

    @Test
    void aShortClockErrorDoesNotMakeARowInDoubtADeadLetter() throws SQLException {
        open();
        pass(10);
        fails = sql -> sql.startsWith(DELETE);
        publish("t", "sent");
        pass(0.5);
        cluster.sim().ids().forEach(id -> cluster.sim().clockOffset(id, Duration.ofDays(2)));
        cluster.sim().crash("n1");
        fails = sql -> false;
        pass(18);

        assertEquals(0, rows());
        assertEquals(List.of("sent"), published("t"));
    }
}
