package io.muster.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.AlreadyAppliedException;
import io.muster.OverloadedException;
import io.muster.ServiceException;
import io.muster.scope.OwnKeys;
import io.muster.service.collection.ReplicatedQueue;
import io.muster.service.topic.Retention;
import io.muster.service.workflow.StartOptions;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the services answer to a repeated request once the old results have shrunk to receipts. */
@Tag("slow")
class ShrunkKeysTest extends KeyedFixture {
    private static final String LARGE = "m".repeat(200_000);

    private int fillers;

    private void startSmall() {
        start(Map.of(
                "muster.idempotency.max-bytes", "8KiB",
                "muster.topics.max-bytes", "1MiB",
                "muster.collections.max-bytes", "1MiB"));
    }

    /** Fills the limit with keys that never shrink, until shrinking has visited all the earlier ones. */
    private void shrinkAll() {
        cluster.sim().jump(Duration.ofMinutes(11));
        run(4);
        for (int round = 0; oldestResultSeconds() > 600; round++) {
            assertTrue(round < 50, "the results do not shrink");
            assertThrows(OverloadedException.class, () -> {
                while (fillers < 1000) {
                    OwnKeys.use(() -> services().collections().counter("f").add(1, "f".repeat(200) + fillers++));
                }
            });
            run(3);
        }
    }

    private long oldestResultSeconds() {
        return services().node().metrics().entrySet().stream()
                .filter(metric -> metric.getKey().startsWith("muster_idempotency_oldest_result_seconds"))
                .mapToLong(Map.Entry::getValue)
                .max()
                .orElseThrow();
    }

    private Services services() {
        return cluster.on("n2");
    }

    private static Callable<Boolean> of(Runnable call) {
        return () -> {
            call.run();
            return true;
        };
    }

    @Test
    void everyServiceSaysAlreadyAppliedEvenIfItIsFull() throws Exception {
        startSmall();
        ReplicatedQueue<String> queue = services().collections().queue("q", String.class);
        for (int i = 0; i < 4; i++) {
            queue.add(LARGE);
        }
        topic("n1", "full").retain(new Retention(Duration.ofDays(1), 300_000, Retention.Policy.REFUSE));
        var desk = services().workflows().start(Desk.class, "desk", "open");
        Map<String, Callable<?>> writes = new LinkedHashMap<>();
        writes.put("counter", () -> services().collections().counter("c").increment());
        writes.put("queue", of(() -> queue.add(LARGE)));
        writes.put("topic", () -> topic("n2", "full").publish(LARGE));
        writes.put("tell", () -> account("n2").tell(Account::deposit));
        writes.put("call", () -> account("n2").client().deposit());
        writes.put("job", () -> job("n2").enqueue("once"));
        writes.put("move", () -> job("n2").reschedule("m", "moved", StartOptions.DEFAULT));
        writes.put("signal", of(() -> desk.signal("note", "x", null)));
        for (var write : writes.entrySet()) {
            keyed(write.getKey(), write.getValue());
            run(1);
        }

        shrinkAll();

        writes.forEach((key, write) -> assertThrows(AlreadyAppliedException.class, () -> keyed(key, write), key));
        // The block has written, so it cannot make that write again.
        keyed("counter", () -> {
            assertThrows(AlreadyAppliedException.class, writes.get("counter")::call);
            return assertThrows(IllegalStateException.class, writes.get("counter")::call);
        });
        assertEquals(1, services().collections().counter("c").get());
        assertEquals(2, account("n1").client().balance());
        assertEquals(List.of("once", "moved"), effects);
    }

    @Test
    void aRefusalNeverSaysAlreadyApplied() throws Exception {
        startSmall();
        for (int i = 0; i < 5; i++) {
            topic("n1", "hoard").publish(LARGE);
        }
        Callable<?> publish = () -> topic("n2", "t").publish(LARGE);
        assertThrows(OverloadedException.class, () -> keyed("refused", publish));
        assertThrows(OverloadedException.class, () -> keyed("later", publish));
        services().topics().delete("hoard");
        assertEquals(0L, keyed("later", publish));
        Map<String, String> seats = services().collections().map("seats", String.class, String.class);
        seats.put("1", "ann");
        Callable<String> claim = () -> seats.putIfAbsent("1", "bob");
        assertEquals("ann", keyed("unchanged", claim));
        var closed = services().workflows().start(Desk.class, "desk", "closed");
        run(2);
        Callable<?> signal = of(() -> closed.signal("note", "x", null));
        String refusal = assertThrows(ServiceException.class, () -> keyed("signal", signal))
                .code();

        shrinkAll();

        for (int i = 0; i < 4; i++) {
            topic("n1", "hoard").publish(LARGE);
        }
        assertThrows(OverloadedException.class, () -> keyed("refused", publish));
        assertThrows(AlreadyAppliedException.class, () -> keyed("later", publish));
        assertEquals("ann", keyed("unchanged", claim));
        assertEquals(
                refusal,
                assertThrows(ServiceException.class, () -> keyed("signal", signal))
                        .code());
        assertEquals(1, topic("n1", "t").read(0, 10).size());
    }
}
