package io.muster.node.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.muster.Consistency;
import io.muster.Host;
import io.muster.Requests;
import io.muster.codec.msgpack.Packer;
import io.muster.read.ReadOptions;
import io.muster.release.PortableQuery;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Reads of replicas that answer late or never, on a virtual clock that counts milliseconds. */
class StandbyReadsTest {
    private static final ReadOptions OPTIONS = ReadOptions.of(Consistency.LINEARIZABLE, Duration.ofSeconds(8));
    private static final List<String> BOTH = List.of("n1", "n2");

    /** The time after which each replica answers. The others are silent. */
    private final Map<String, Long> delays = new TreeMap<>();

    private final Map<Long, Runnable> due = new TreeMap<>();
    private final List<String> asked = new ArrayList<>();
    private long now;

    private final Host host = fake(Host.class, (self, method, arguments) -> switch (method.getName()) {
        case "nanoTime" -> now * 1_000_000;
        case "sleep" -> pass(new CompletableFuture<>(), (Duration) arguments[0]);
        case "await" -> {
            CompletableFuture<?> answer = (CompletableFuture<?>) arguments[0];
            if (!pass(answer, (Duration) arguments[1])) {
                throw new TimeoutException();
            }
            yield answer.get();
        }
        default -> throw new UnsupportedOperationException(method.getName());
    });
    private final Requests requests = fake(Requests.class, (self, method, arguments) -> send((String) arguments[0]));
    private final StandbyReads reads = new StandbyReads(
            fake(RemoteGroup.class, (self, method, arguments) -> switch (method.getName()) {
                case "id" -> 1;
                case "host" -> host;
                case "requests" -> requests;
                case "servesState" -> false;
                case "replicas" -> BOTH;
                default -> throw new IllegalStateException(method.getName());
            }),
            () -> false);

    private static final class Who implements PortableQuery<String> {
        @Override
        public String get() {
            return "local";
        }

        @Override
        public byte[] encode() {
            return new byte[] {1};
        }

        @Override
        public String decode(byte[] result) {
            return new String(result, StandardCharsets.UTF_8);
        }
    }

    private static <T> T fake(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private boolean pass(CompletableFuture<?> until, Duration limit) {
        for (long end = now + limit.toMillis(); now < end && !until.isDone(); ) {
            due.getOrDefault(++now, () -> {}).run();
        }
        return until.isDone();
    }

    private CompletableFuture<byte[]> send(String node) {
        asked.add(node);
        Packer out = new Packer();
        List.of(ReplicaReads.ANSWERED, 1, 0, 0, node.length()).forEach(value -> out.integer(value));
        out.binary(node.getBytes(StandardCharsets.UTF_8));
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        due.put(now + delays.getOrDefault(node, Long.MAX_VALUE / 2), () -> answer.complete(out.toByteArray()));
        return answer;
    }

    private String read() {
        return reads.read(OPTIONS, 0, new Who(), index -> {}, new Who());
    }

    private String readOn(Supplier<List<String>> nodes) {
        return reads.readOn(nodes, OPTIONS, 0, new Who(), index -> {}, new Who());
    }

    @Test
    void aReadDuringATurnPassesOverASilentReplica() {
        delays.put("n2", 5L);
        assertEquals("n2", readOn(() -> BOTH));
    }

    @Test
    void aClientsReadPassesOverASilentReplica() {
        delays.put("n2", 5L);
        assertEquals("n2", read());
    }

    @Test
    void aReadRunsHereIfTheTurnEndsWhileTheReplicaIsSilent() {
        assertEquals("local", readOn(() -> now < 3_000 ? List.of("n1") : List.of()));
    }

    @Test
    void aSlowReadKeepsItsWholeTimeoutAndIsSentToEachReplicaOnce() {
        delays.put("n1", 7_900L);
        assertEquals("n1", read());
        assertEquals(BOTH, asked);
        assertEquals("n1", readOn(() -> BOTH));
    }

    @Test
    void aReadFailsIfEveryReplicaIsSilent() {
        assertEquals(
                "unanswered",
                assertThrows(IllegalStateException.class, this::read).getMessage());
        assertEquals(
                "unanswered",
                assertThrows(IllegalStateException.class, () -> readOn(() -> BOTH))
                        .getMessage());
    }
}
