package io.muster.node.turns;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Consistency;
import io.muster.Host;
import io.muster.ReadTimeoutException;
import io.muster.ReentrantCallException;
import io.muster.Requests;
import io.muster.codec.msgpack.Packer;
import io.muster.node.call.LockedSection;
import io.muster.node.remote.RemoteGroup;
import io.muster.node.remote.StandbyReads;
import io.muster.read.ReadOptions;
import io.muster.release.PortableQuery;
import io.muster.testing.scale.Timeouts;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Reads during a turn, with replicas that answer when the test lets them. */
class BoundedReadsTest {
    private static final int QUEUE = 32;
    private static final Duration LONG = Duration.ofSeconds(30);

    private final Semaphore blocked = new Semaphore(0);
    private final List<String> asked = new CopyOnWriteArrayList<>();
    private final CompletableFuture<byte[]> answer = new CompletableFuture<>();
    private final CompletableFuture<String> applied = new CompletableFuture<>();
    private final AtomicInteger local = new AtomicInteger();
    private final List<CompletableFuture<String>> results = new ArrayList<>();
    private volatile List<String> readers = List.of("n1", "n2");

    /** Its clock stands still, so only a wait without any time expires. */
    private final Host host = fake(Host.class, (self, method, arguments) -> {
        if (method.getName().equals("nanoTime")) {
            return 0L;
        }
        if (((Duration) arguments[1]).isZero()) {
            throw new TimeoutException();
        }
        blocked.release();
        return ((CompletableFuture<?>) arguments[0]).get();
    });

    private final Requests requests = fake(Requests.class, (self, method, arguments) -> {
        asked.add((String) arguments[0]);
        return answer;
    });
    private final RemoteGroup group = fake(RemoteGroup.class, (self, method, arguments) -> switch (method.getName()) {
        case "id" -> 1;
        case "host" -> host;
        case "requests" -> requests;
        default -> new ReadTimeoutException("late");
    });
    private final BoundedReads reads = new BoundedReads(new StandbyReads(group, () -> false), () -> readers, QUEUE);

    private record Query(boolean sendable) implements PortableQuery<String> {
        @Override
        public String get() {
            return "local";
        }

        @Override
        public byte[] encode() {
            return sendable ? new byte[1] : null;
        }

        @Override
        public String decode(byte[] result) {
            return "remote";
        }
    }

    private static <T> T fake(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private String read(boolean sendable, Duration timeout) {
        return reads.read(
                ReadOptions.of(Consistency.LINEARIZABLE, timeout), 0, new Query(sendable), index -> {}, () -> {
                    local.incrementAndGet();
                    blocked.release();
                    return applied.join();
                });
    }

    private void begin(int count, boolean sendable) throws InterruptedException {
        for (int i = 0; i < count; i++) {
            results.add(CompletableFuture.supplyAsync(() -> read(sendable, LONG), Thread::startVirtualThread));
            assertTrue(blocked.tryAcquire(Timeouts.scale(30), TimeUnit.SECONDS));
        }
    }

    /** Lets all reads end, and returns how many of them a replica has answered. */
    private int finish() throws Exception {
        Packer out = new Packer();
        for (int i = 0; i < 5; i++) {
            out.integer(0);
        }
        out.binary(new byte[0]);
        answer.complete(out.toByteArray());
        applied.complete("local");
        int remote = 0;
        for (CompletableFuture<String> result : results) {
            remote += result.get(Timeouts.scale(30), TimeUnit.SECONDS).equals("remote") ? 1 : 0;
        }
        return remote;
    }

    @Test
    void forwardedReadsAreBoundedAndSpread() throws Exception {
        begin(50, true);
        assertEquals(List.of("n1", "n2", "n1", "n2"), asked);
        assertEquals(50, finish());
    }

    @Test
    void waitingReadsRunHereAfterTheTurn() throws Exception {
        begin(50, true);
        readers = List.of();
        assertEquals(4, finish());
    }

    @Test
    void readsThatStayLeaveSpaceForOtherCalls() throws Exception {
        begin(50, false);
        begin(1, true);
        assertEquals(QUEUE / 4, local.get());
        assertEquals(List.of("n1"), asked);
        assertEquals(1, finish());
    }

    @Test
    void aReadThatTimesOutTakesNoSlotWithIt() throws Exception {
        begin(4, true);
        for (int i = 0; i < 4; i++) {
            assertThrows(ReadTimeoutException.class, () -> read(true, Duration.ZERO));
        }
        begin(1, true);
        assertEquals(5, finish());
    }

    @Test
    void aReadFromACommandIsRejectedBeforeItWaits() throws Exception {
        begin(4, true);
        LockedSection command = LockedSection.enter();
        try {
            assertThrows(ReentrantCallException.class, () -> read(true, Duration.ZERO));
        } finally {
            command.leave();
        }
        assertEquals(4, finish());
    }
}
