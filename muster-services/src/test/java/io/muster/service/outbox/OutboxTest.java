package io.muster.service.outbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

@Tag("slow")
class OutboxTest extends OutboxFixture {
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
