package io.muster.service.outbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

class OutboxTest extends OutboxFixture {
    private void writeEveryKind(OutboxWriter writer, String name) {
        writer.start(Collect.class, name, name);
        writer.signal(workflow(name), "item", "first");
        writer.signal(workflow(name), "item", "end");
        writer.enqueue(Mailer::send, name);
        writer.tell(inbox(), inbox -> inbox.add(name));
        writer.publish(topic("t"), name);
    }

    @Test
    void callsOfEveryKindTakeEffectOnlyAfterACommitAndCarryTheirContext() throws SQLException {
        open();
        tenant.set("@acme");
        writeEveryKind(writer(), "undone");
        connection.rollback();
        ConnectionOutbox writer = writer();
        writeEveryKind(writer, "done");
        tenant.remove();
        pass(5);
        assertEquals(Optional.empty(), workflow("done").find());

        writer.commit();
        pass(0.5);

        assertEquals(Optional.of("done first"), workflow("done").poll());
        assertEquals(Optional.empty(), workflow("undone").find());
        assertEquals(List.of("done@acme"), mails);
        assertEquals(List.of("done@acme"), told);
        assertEquals(List.of("done"), published("t"));
        assertEquals(0, rows());
    }

    @Test
    void theNodeFindsACommitOfOtherCodeBeforeTheSingletonDoes() throws SQLException {
        open();
        writer().publish(topic("t"), "a");
        pass(0.1);
        connection.commit();
        pass(0.3);

        assertEquals(List.of("a"), published("t"));
    }

    @Test
    void aTransactionCommitsWithoutAQuorumAndIsRelayedLater() throws SQLException {
        open();
        cluster.sim().ids().forEach(cluster.sim()::crash);
        cluster.sim().restart("n1");
        Duration before = cluster.sim().now();
        ConnectionOutbox writer = writer();
        writeEveryKind(writer, "x");
        writer.commit();
        assertEquals(before, cluster.sim().now());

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
    void aRefusedRowHoldsBackItsTransactionUntilItIsRetriedOrDropped() throws SQLException {
        open();
        for (String key : List.of("a", "b")) {
            services().workflows().start(Collect.class, key, "old");
            ConnectionOutbox writer = writer();
            writer.publish(topic("t"), "before " + key);
            writer.start(Collect.class, key, "new");
            writer.publish(topic("t"), "after " + key);
            writer.commit();
            pass(3);
        }
        pass(5);
        Outbox outbox = services().outbox();
        OutboxDeadLetter first = outbox.deadLetters("", 1).getFirst();
        OutboxDeadLetter second = outbox.deadLetters(first.id(), 1).getFirst();
        assertEquals(List.of("start", "collect/a", 1), List.of(first.kind(), first.target(), first.waiting()));
        assertTrue(first.failure().startsWith("MUSTER-0881"), first::failure);
        assertEquals(List.of("before a", "before b"), published("t"));
        assertEquals(2, metric("muster_outbox_dead_letters"));
        assertFalse(outbox.drop(first.id().replace("-1", "-2")));

        workflow("a").terminate("replaced");
        workflow("a").delete();
        assertTrue(outbox.retry(first.id()));
        pass(0.5);
        assertTrue(outbox.drop(second.id()));
        pass(0.5);

        assertEquals(List.of("before a", "before b", "after a", "after b"), published("t"));
        assertTrue(workflow("a").find().isPresent());
        assertEquals(List.of(false, false, 0), List.of(outbox.retry(first.id()), outbox.drop("nonsense"), rows()));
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
    void aSignalWaitsForTheStartOfAnotherTransactionAndIsRefusedWithoutOne() throws SQLException {
        open();
        fails = sql -> sql.startsWith(UPDATE);
        ConnectionOutbox writer = writer();
        writer.start(Collect.class, "w", "w");
        writer.commit();
        pass(0.1);
        fails = sql -> false;
        for (String key : List.of("w", "unknown")) {
            writer.signal(workflow(key), "item", "end");
            writer.commit();
        }
        pass(6);

        assertEquals(Optional.of("w"), workflow("w").poll());
        assertEquals(
                List.of("collect/unknown"),
                dead().stream().map(OutboxDeadLetter::target).toList());
    }

    @Test
    void theSingletonIgnoresOtherClustersAndSurvivesWrongClocksAndBytes() throws SQLException {
        open();
        fails = sql -> sql.startsWith(UPDATE);
        for (String name : List.of("foreign", "future", "garbled")) {
            publish(name, "x");
        }
        execute("update muster_outbox set cluster_name = 'other' where target = 'foreign'");
        execute("update muster_outbox set due = due + 86400000 where target = 'future'");
        execute("update muster_outbox set payload = X'ff00' where target = 'garbled'");
        pass(0.1);
        fails = sql -> false;
        pass(5);

        assertEquals(List.of(List.of(), List.of("x")), List.of(published("foreign"), published("future")));
        assertEquals(
                List.of("garbled"),
                dead().stream().map(OutboxDeadLetter::target).toList());
        assertEquals(2, rows());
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

    private static void assertFails(String text, Executable call) {
        String message = assertThrows(RuntimeException.class, call).getMessage();
        assertTrue(message.contains(text), message);
    }

    @Test
    void aWrongCallFailsAtOnceAndWritesNothing() throws SQLException {
        open();
        assertFails("MUSTER-0920", () -> services().outbox().start(Collect.class, "k", "x"));
        assertFails("is not a name", () -> writer().start(Collect.class, "", "x"));
        assertFails("TOO_LARGE", () -> writer().publish(topic("t"), "x".repeat(300_000)));
        assertFails("add persisted = true", () -> writer().tell(inbox(), Inbox::glance));
        assertFails("is not the id", () -> services().outbox().deadLetters("x", 1));
        connection.setAutoCommit(true);
        assertFails("call setAutoCommit(false)", () -> writer().publish(topic("t"), "x"));

        assertEquals(0, rows());
    }

    @Test
    void aMissingTableIsReportedIfItsCreationIsTurnedOff() throws SQLException {
        properties.put("muster.sql.create-tables", "false");
        open();

        assertFails("run io/muster/sql/h2/muster_outbox.sql", () -> publish("t", "x"));
    }
}
