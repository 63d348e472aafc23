package io.muster.cdi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ClusterStatus;
import io.muster.Conditions;
import io.muster.NotReadyException;
import io.muster.Outcome;
import io.muster.testing.proxy.FreePort;
import io.muster.testing.scale.Timeouts;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.Initialized;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A version with more writes takes the place of the one before, node by node, while callers go on. */
@Tag("deep")
class RollingReleaseTest {
    private static final Duration TIMEOUT = Timeouts.seconds(30);

    @TempDir
    Path directory;

    private final List<FreePort> ports = List.of(FreePort.lease(), FreePort.lease(), FreePort.lease());
    private final List<Container> nodes = new ArrayList<>();

    /** The bean as it was. */
    @Replicated("Shelf")
    public static class OldShelf {
        private int books;

        @Write
        public int put(int more) {
            books += more;
            return books;
        }
    }

    /** The bean as it is now. */
    @Replicated("Shelf")
    public static class NewShelf {
        private int books;

        @Write
        public int put(int more) {
            books += more;
            return books;
        }

        @Write
        public int take(int some) {
            books -= some;
            return books;
        }
    }

    /** A bean of a group that did not exist before. */
    @Replicated(group = "visitors")
    public static class Visitors {
        private int count;

        @Write
        public int add() {
            return ++count;
        }
    }

    /** Calls the new method before its node has learned that its peers lack it. */
    @ApplicationScoped
    public static class Hasty {
        @Inject
        NewShelf shelf;

        private CompletableFuture<Integer> taken = new CompletableFuture<>();

        @DeterminismReviewed("MUSTER-1136: the test needs a write at the start")
        void begin(@Observes @Initialized(ApplicationScoped.class) Object event) {
            taken = CompletableFuture.supplyAsync(() -> shelf.take(100));
        }

        @Nullable
        Throwable refusal() {
            return assertThrows(ExecutionException.class, () -> taken.get(Timeouts.scale(30), TimeUnit.SECONDS))
                    .getCause();
        }
    }

    private Container start(int node, Class<?>... version) {
        String peers = ports.stream()
                .map(port -> "n" + (ports.indexOf(port) + 1) + "=127.0.0.1:" + port.number())
                .collect(Collectors.joining(","));
        String id = "n" + (node + 1);
        Container started = Container.with(
                Map.of(
                        "muster.node.id",
                        id,
                        "muster.node.port",
                        String.valueOf(ports.get(node).number()),
                        "muster.peers",
                        peers,
                        "muster.data.dir",
                        directory.resolve(id).toString(),
                        "muster.write.timeout",
                        "3s",
                        "muster.release",
                        "off"),
                version);
        nodes.add(node, started);
        return started;
    }

    private Container release(int node, Class<?>... version) throws Exception {
        nodes.remove(node).close();
        Container started = start(node, version);
        for (Container each : nodes) {
            // until then it goes by what the old one has said
            Conditions seen = each.get(Cluster.class).when();
            seen.member("n" + (node + 1)).online().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            seen.online().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }
        return started;
    }

    @AfterEach
    void stop() {
        nodes.forEach(Container::close);
        ports.forEach(FreePort::close);
    }

    /** A rollout waits until each node is ready, although the new group has no quorum after the first node. */
    @Test
    void aNewGroupHoldsUpNoRelease() throws Exception {
        for (int i = 0; i < 3; i++) {
            start(i, OldShelf.class);
        }
        nodes.get(0).get(Cluster.class).when().online().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        nodes.get(0).get(OldShelf.class).put(1);
        for (int i = 0; i < 3; i++) {
            Cluster cluster = release(i, OldShelf.class, Visitors.class).get(Cluster.class);
            cluster.when("visitors").online().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            ClusterStatus status = cluster.status("visitors");
            if (i == 0) {
                assertNull(status.leaderId());
                assertTrue(String.valueOf(status.warning()).contains("has not begun"), status::toString);
            }
        }
        assertEquals(1, nodes.get(1).get(Visitors.class).add());
        assertNull(nodes.get(1).get(Cluster.class).status("visitors").warning());
    }

    @Test
    void aNewWriteMayBeCalledOnceAllMembersKnowIt() throws Exception {
        for (int i = 0; i < 3; i++) {
            start(i, OldShelf.class);
        }
        nodes.get(0).get(Cluster.class).when().online().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        assertEquals(5, nodes.get(0).get(OldShelf.class).put(5));
        Container released = release(0, NewShelf.class, Hasty.class);
        assertInstanceOf(NotReadyException.class, released.get(Hasty.class).refusal(), "the leader has met all");
        NewShelf first = released.get(NewShelf.class);
        NotReadyException early = assertThrows(NotReadyException.class, () -> first.take(1));
        assertEquals(Outcome.DEFINITE, early.outcome());
        assertTrue(early.getMessage().contains("Shelf.take"), early::getMessage);
        assertTrue(early.getMessage().matches(".*member 'n[23]' runs.*"), early::getMessage);
        assertEquals(6, first.put(1));
        assertEquals(7, nodes.get(2).get(OldShelf.class).put(1));

        release(1, NewShelf.class);
        assertThrows(NotReadyException.class, () -> first.take(1), "n3 is still the old one");
        NewShelf last = release(2, NewShelf.class).get(NewShelf.class);
        assertEquals(5, last.take(2));
        assertEquals(4, first.take(1));
    }
}
