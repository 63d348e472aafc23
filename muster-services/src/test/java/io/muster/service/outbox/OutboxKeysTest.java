package io.muster.service.outbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.AlreadyAppliedException;
import io.muster.Outcome;
import io.muster.OverloadedException;
import io.muster.options.RequestWrites;
import io.muster.service.Services;
import io.muster.service.job.JobOptions;
import io.muster.service.job.JobType;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.StartOptions.IfClosed;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The idempotency keys that the outbox and its targets keep. */
@Tag("deep")
class OutboxKeysTest extends OutboxFixture {
    private List<Long> keys() {
        return List.of(
                metric("muster_idempotency_keys{group=\"muster-shard-0\"}"),
                metric("muster_idempotency_keys{group=\"muster-topics\"}"));
    }

    final class Biller {
        void bill(String order) {
            mails.add(order);
        }
    }

    @Override
    void install(Services services) {
        services.jobs().register(new Biller(), "bill", JobOptions.DEFAULT.withRetention(Duration.ofHours(1)));
    }

    private JobType<String> mail() {
        return services().jobs().of(Mailer::send);
    }

    @Test
    void onlyAStartWhoseExecutionRefusesRepetitionsGivesUpItsKey() throws SQLException {
        open();
        ConnectionOutbox writer = writer();
        writeEveryKind(writer, "x");
        writer.enqueue(mail(), "chosen", "y", StartOptions.DEFAULT);
        writer.commit();
        pass(2);
        assertEquals(List.of(6L, 1L), keys());
        pass(62);
        assertEquals(List.of(4L, 1L), keys(), "two signals, the job without a key and the tell");

        writer = writer();
        writer.enqueue(mail(), "in doubt", "z", StartOptions.DEFAULT);
        execute("update muster_outbox set doubts = 1");
        pass(70);
        assertEquals(List.of(5L, 1L), keys());
        assertEquals(0, rows());
    }

    @Test
    void aRestoredRowWhoseExecutionWasDeletedBecomesADeadLetter() throws SQLException {
        open();
        writer().enqueue(mail(), "deleted", "deleted", StartOptions.DEFAULT);
        execute("create table backup as select * from muster_outbox");
        pass(75);
        mail().handle("deleted").delete();

        execute("insert into muster_outbox select * from backup");
        pass(15);
        assertEquals(List.of("deleted"), mails);
        assertEquals(1, dead().size());
        assertTrue(dead().toString().contains("MUSTER-0925 an execution with this key was deleted"), dead()::toString);

        services()
                .outbox()
                .retry(services().outbox().deadLetters("", 1).getFirst().id());
        pass(5);
        assertEquals(List.of("deleted", "deleted"), mails);

        // A new row with that key is no repetition.
        mail().handle("deleted").delete();
        ConnectionOutbox writer = writer();
        writer.enqueue(mail(), "deleted", "again", StartOptions.DEFAULT);
        writer.commit();
        pass(10);
        assertEquals(List.of("deleted", "deleted", "again"), mails);
    }

    @Test
    void rowsThatARestoreOfTheDatabaseBringsBackTakeEffectOnce() throws SQLException {
        open();
        mail().enqueue("earlier", "earlier", StartOptions.DEFAULT);
        pass(1);
        jump(Duration.ofHours(22));
        ConnectionOutbox writer = writer();
        writeEveryKind(writer, "x");
        writer.enqueue(mail(), "chosen", "chosen", StartOptions.DEFAULT);
        writer.enqueue(mail(), "earlier", "earlier", StartOptions.DEFAULT);
        writer.enqueue(mail(), "deleted", "deleted", StartOptions.DEFAULT);
        writer.enqueue(mail(), "replaces", "replaces", StartOptions.DEFAULT.withIfClosed(IfClosed.REPLACE));
        writer.enqueue(mail(), "cancelled", "cancelled", StartOptions.DEFAULT.withDelay(Duration.ofMinutes(2)));
        writer.enqueue(services().jobs().of(Biller::bill), "brief", "brief", StartOptions.DEFAULT);
        execute("create table backup as select * from muster_outbox");
        pass(10);
        mail().handle("deleted").delete();
        pass(62);
        mail().handle("cancelled").cancel();
        pass(1);
        List<String> once = List.of("brief", "chosen", "deleted", "earlier", "replaces", "x");
        assertEquals(once, mails.stream().sorted().toList());

        jump(Duration.ofHours(3));
        execute("insert into muster_outbox select * from backup");
        pass(15);
        jump(Duration.ofMinutes(3));
        assertEquals(List.of(0, List.of()), List.of(rows(), dead()));
        assertEquals(List.of(List.of("x"), List.of("x")), List.of(told, published("t")));
        assertEquals(once, mails.stream().sorted().toList());
    }

    @Test
    void aRowWithoutAKeyCountsAsAWriteOfItsRequest() throws SQLException {
        open();
        RequestWrites request = new RequestWrites();
        Supplier<RequestWrites> finder = () -> request;
        RequestWrites.register(finder);
        try {
            writer().enqueue(mail(), "chosen", "y", StartOptions.DEFAULT);
            assertEquals(Outcome.DEFINITE, request.withoutKey());
            writer().enqueue(mail(), null, "z", StartOptions.DEFAULT);
            assertEquals(Outcome.UNKNOWN, request.withoutKey());
        } finally {
            RequestWrites.unregister(finder);
        }
    }

    private void jump(Duration time) {
        cluster.sim().jump(time);
        pass(5);
    }

    @Test
    void rowsThatComeBackAfterTheShrinkingTakeEffectOnce() throws SQLException {
        properties.put("muster.idempotency.max-bytes", "8KiB");
        open();
        ConnectionOutbox writer = writer();
        writeEveryKind(writer, "x");
        writer.enqueue(mail(), "deleted", "deleted", StartOptions.DEFAULT);
        execute("create table backup as select * from muster_outbox");
        pass(75);
        mail().handle("deleted").delete();
        pass(1);
        long own = keys().getFirst();
        int users = fillKeys();

        // The shard gets no write, and must still make room for the other groups.
        jump(Duration.ofMinutes(10));
        pass(5);
        assertThrows(AlreadyAppliedException.class, () -> inbox().key("k0").tell(it -> it.add("user")));
        long receipts = metric("muster_idempotency_receipts{group=\"muster-shard-0\"}");
        assertEquals(own + users, keys().getFirst() + receipts);
        assertTrue(metric("muster_idempotency_used_bytes") < 8 << 10);
        // The rows' keys are the oldest, so shrinking has visited them.
        assertEquals(receipts, IntStream.range(0, users).filter(this::hasShrunk).count());

        execute("insert into muster_outbox select * from backup");
        pass(15);
        assertEquals(List.of("deleted", "x"), mails.stream().sorted().toList());
        assertEquals(List.of("x"), told.stream().filter("x"::equals).toList());
        assertEquals(List.of("x"), published("t"));
        assertEquals(List.of(1, 1), List.of(rows(), dead().size()));
        assertTrue(dead().toString().contains("MUSTER-0925"), dead()::toString);
    }

    /** Tells under the keys k0, k1 and so on until one is refused, and returns their number. */
    private int fillKeys() {
        for (int count = 0; count < 1000; count++) {
            try {
                inbox().key("k" + count).tell(it -> it.add("user"));
                pass(0.05);
            } catch (OverloadedException full) {
                assertTrue(full.retryAfter().orElseThrow().toMinutes() <= 10, full::getMessage);
                return count;
            }
        }
        throw new AssertionError("no key was refused");
    }

    private boolean hasShrunk(int key) {
        try {
            inbox().key("k" + key).tell(it -> it.add("user"));
            return false;
        } catch (AlreadyAppliedException e) {
            return true;
        }
    }

    @Test
    void aFullBudgetRefusesNewKeysAtOnceAndStillKnowsTheStoredOnes() throws SQLException {
        properties.put("muster.idempotency.max-bytes", "1KiB");
        open();
        for (int i = 0; metric("muster_idempotency_used_bytes") < 1024; i++) {
            inbox().key("k" + i).tell(inbox -> inbox.add("x"));
            pass(0.2);
        }
        int stored = told.size();
        // Only the table knows the keys after a restart.
        cluster.sim().ids().forEach(cluster.sim()::crash);
        cluster.sim().ids().forEach(cluster.sim()::restart);
        pass(8);
        Duration before = cluster.sim().now();

        for (String node : cluster.sim().ids()) {
            var inbox = cluster.on(node).entities().of(Inbox.class).ref("a");
            var refusal = assertThrows(
                    OverloadedException.class, () -> inbox.key("new").tell(it -> it.add("x")));
            assertTrue(refusal.getMessage().contains("muster.idempotency.max-bytes"), refusal::getMessage);
            inbox.key("k0").tell(it -> it.add("x"));
            inbox.tell(it -> it.add("without a key"));
        }
        assertTrue(cluster.sim().now().minus(before).toMillis() < 1000);
        pass(0.5);
        assertEquals(stored + 3, told.size());
        assertEquals(
                metric("muster_shard_bytes{group=\"muster-shard-0\"}"),
                services().sharding().status().getFirst().bytes());
    }
}
