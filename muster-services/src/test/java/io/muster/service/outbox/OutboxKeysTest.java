package io.muster.service.outbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.OverloadedException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The idempotency keys that the outbox and its targets keep. */
class OutboxKeysTest extends OutboxFixture {
    private List<Long> keys() {
        return List.of(
                metric("muster_idempotency_keys{group=\"muster-shard-0\"}"),
                metric("muster_idempotency_keys{group=\"muster-topics\"}"));
    }

    @Test
    void theKeyOfADeliveredRowIsReleasedUnlessTheCallerChoseItOrAnotherAttemptIsInDoubt() throws SQLException {
        open();
        ConnectionOutbox writer = writer();
        writeEveryKind(writer, "x");
        writer.tell(inbox().key("chosen"), inbox -> inbox.add("y"));
        writer.commit();
        pass(8);
        assertEquals(List.of(3L, 0L), keys(), "two signals and the chosen key");

        writer = writer();
        writer.publish(topic("t"), "in doubt");
        execute("update muster_outbox set doubts = 1");
        pass(10);

        assertEquals(List.of("x", "in doubt"), published("t"));
        assertEquals(0, rows());
        assertEquals(List.of(3L, 1L), keys());
    }

    @Test
    void aRowWhoseDeletionAFailoverOfTheDatabaseLosesTakesEffectOnce() throws SQLException {
        open();
        // The database is unreachable, or the replica has taken over and only the relay is late.
        for (String failing : List.of("muster_outbox", UPDATE)) {
            String name = "t" + failing.length();
            publish(name, "once");
            execute("create table replica as select * from muster_outbox");
            pass(0.5);
            assertEquals(List.of("once"), published(name));

            fails = sql -> sql.contains(failing);
            execute("insert into muster_outbox select * from replica");
            execute("drop table replica");
            pass(10);
            assertEquals(1, rows());
            fails = sql -> false;
            pass(15);

            assertEquals(0, rows());
            assertEquals(List.of("once"), published(name));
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
