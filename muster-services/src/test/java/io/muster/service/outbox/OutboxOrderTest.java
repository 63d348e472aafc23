package io.muster.service.outbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Host;
import io.muster.ServiceException;
import io.muster.service.Services;
import io.muster.service.backup.internal.CopyResumption;
import io.muster.service.internal.Waits;
import io.muster.service.topic.Retention;
import io.muster.service.workflow.StartOptions;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The order of successive transactions, and the wait for a start that is still in the outbox. */
@Tag("slow")
class OutboxOrderTest extends OutboxFixture {
    private static final Duration LIMIT = Duration.ofSeconds(10);

    @Test
    void successiveTransactionsOfAllNodesKeepTheirOrderWithoutWaitingForTheSingleton() throws SQLException {
        open();
        services().workflows().start(Collect.class, "w", "w");
        List<String> items = IntStream.range(0, 12).mapToObj(Integer::toString).toList();
        for (String item : items) {
            Services node = cluster.on("n" + (3 - Integer.parseInt(item) % 3));
            ConnectionOutbox writer = node.outbox().on(connection);
            writer.publish(node.topics().durable("t", String.class), item);
            writer.commit();
            writer.signal(workflow("w"), "item", item);
            writer.tell(inbox(), inbox -> inbox.add(item));
            writer.commit();
        }
        pass(1.5);
        assertEquals(0, rows());
        workflow("w").signal("item", "end", null);
        pass(0.5);

        assertEquals(List.of(items, items), List.of(published("t"), told));
        assertEquals(Optional.of("w " + String.join(" ", items)), workflow("w").poll());
    }

    @Test
    void aPausedCopyRelaysNothingUntilItIsResumed(@TempDir Path directory) throws SQLException {
        open();
        cluster.sim().restore(services().node().administration().backup(directory, 1, LIMIT));
        cluster.nextStart.put("muster.cluster.name", "staging");
        cluster.sim().ids().forEach(cluster.sim()::restart);
        pass(15);
        publish("t", "held");
        pass(10);
        assertEquals(List.of(), published("t"));

        assertEquals(List.of(), new CopyResumption(services().node()).resumeAll(LIMIT));
        pass(20);
        assertEquals(List.of("held"), published("t"));
    }

    @Test
    void aTargetThatWaitsHoldsBackOnlyItsOwnLaterTransactions() throws SQLException {
        open();
        String large = "x".repeat(600);
        topic("t").retain(new Retention(Duration.ofDays(9), 1024, Retention.Policy.REFUSE));
        List.of(large, large, "small").forEach(message -> commit(writer -> writer.publish(topic("t"), message)));
        publish("other", "free");
        pass(4);
        assertEquals(List.of(List.of(large), List.of("free")), List.of(published("t"), published("other")));

        topic("t").retain(Retention.DEFAULT);
        pass(3);

        assertEquals(List.of(large, large, "small"), published("t"));
    }

    @Test
    @Tag("deep")
    void theBacklogOfATargetDrainsWhilePostponingItsRowsOccupiesAllThreads() throws SQLException {
        open();
        Host host = services().node().host();
        AtomicBoolean blocked = new AtomicBoolean(true);
        fails = sql -> {
            if (sql.startsWith(UPDATE + " set due = ?, failure = ?") && sql.endsWith("due > ?)")) {
                Waits.doneUninterruptibly(host, new CompletableFuture<>(), Duration.ofSeconds(4));
            }
            return blocked.get() && sql.startsWith(UPDATE + " set doubt_since");
        };
        List<String> items = IntStream.range(0, 150).mapToObj(Integer::toString).toList();
        items.forEach(item -> commit(writer -> writer.publish(topic("t"), item)));
        pass(20);
        assertEquals(items.size(), rows());

        blocked.set(false);
        pass(60);

        assertEquals(items, published("t"));
    }

    @Test
    void aSignalAndTheStartOfAnOverlappingTransactionDoNotWaitForEachOther() throws SQLException {
        open();
        fails = sql -> sql.startsWith(UPDATE);
        try (Connection other = connect()) {
            ConnectionOutbox first = services().outbox().on(other);
            first.signal(workflow("w"), "item", "end");
            first.publish(topic("t"), "signalled");
            commit(second -> {
                second.publish(topic("t"), "started");
                second.start(Collect.class, "w", "w");
            });
            first.commit();
        }
        pass(0.1);
        fails = sql -> false;
        pass(6);

        assertEquals(List.of(Optional.of("w"), 0), List.of(workflow("w").poll(), rows()));
    }

    @Test
    void aTransactionInTheSchemaOfATenantWritesToTheTableThatIsRelayed() throws SQLException {
        open();
        publish("t", "first");
        execute("create schema tenant");
        execute("create table tenant.muster_outbox as select * from muster_outbox where 1 = 0");
        connection.setSchema("TENANT");
        publish("t", "second");
        pass(1);

        assertEquals(List.of("first", "second"), published("t"));
    }

    private void startAndEnd(String input, StartOptions options) {
        commit(writer -> {
            writer.start(Collect.class, "w", input, options);
            writer.signal(workflow("w"), "item", "end");
        });
    }

    @Test
    void joinWaitsForACommittedStartAlsoIfThatReplacesAnExecution() throws Exception {
        open();
        startAndEnd("first", StartOptions.DEFAULT);
        assertEquals(
                "first", cluster.on("n3").workflows().handle(Collect.class, "w").join(LIMIT));

        startAndEnd("second", StartOptions.DEFAULT.withIfClosed(StartOptions.IfClosed.REPLACE));
        assertEquals("second", workflow("w").join(LIMIT));
    }

    @Test
    void joinTellsAStartThatIsStuckFromOneThatWasNeverMade() throws SQLException {
        open();
        fails = sql -> sql.startsWith(UPDATE);
        startAndEnd("w", StartOptions.DEFAULT);

        String late = assertThrows(TimeoutException.class, () -> workflow("w").join(Duration.ofSeconds(1)))
                .getMessage();
        assertTrue(late.contains("is still in the outbox"), late);
        Duration before = cluster.sim().now();
        assertThrows(ServiceException.class, () -> workflow("other").join(LIMIT));
        assertTrue(cluster.sim().now().minus(before).toMillis() < 500);
    }

    private void commit(Consumer<OutboxWriter> calls) {
        ConnectionOutbox writer = writer();
        calls.accept(writer);
        try {
            writer.commit();
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }
}
