package io.muster.cdi.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Consistency;
import io.muster.MembershipException;
import io.muster.Requests;
import io.muster.cdi.Read;
import io.muster.cdi.Replicated;
import io.muster.cdi.Restore;
import io.muster.cdi.Snapshot;
import io.muster.cdi.Write;
import io.muster.cdi.service.ServiceRuntime;
import io.muster.codec.StateFindings;
import io.muster.spi.SnapshotIn;
import io.muster.spi.SnapshotOut;
import io.muster.testing.scale.Timeouts;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes whose snapshots last until the test ends them. A call that waited for one would time out. */
@Tag("deep")
class SnapshotTurnTest {
    private static final int LARGE = 60;
    private static final BlockingQueue<Saving> SAVING = new LinkedBlockingQueue<>();
    private static final ThreadLocal<String> TENANT = ThreadLocal.withInitial(() -> "default");
    private static final Supplier<String> TENANT_SUPPLIER = TENANT::get;
    private static volatile boolean holds;

    @TempDir
    Path directory;

    private final List<Saving> seen = new ArrayList<>();
    private int total;

    private record Saving(int node, CompletableFuture<Boolean> end) {}

    public static class Account {
        int balance;
    }

    public interface TenantSource {
        String get();
    }

    @Dependent
    public static class Tenants implements TenantSource {
        static String current() {
            return TENANT.get();
        }

        @Override
        public String get() {
            return Optional.<String>empty().orElseGet(TENANT::get);
        }
    }

    @Replicated
    public static class Accounts {
        @Inject
        @ConfigProperty(name = "muster.node.id")
        String node;

        @Inject
        TenantSource tenants;

        private final List<Account> all = new ArrayList<>();

        @Write
        public void open(int count) {
            for (int i = 0; i < count; i++) {
                all.add(new Account());
            }
        }

        @Write
        public int deposit() {
            return ++all.getFirst().balance;
        }

        @Write
        public void pad(byte[] unused) {}

        @Read(timeout = "8s")
        public int balance() {
            return all.getFirst().balance;
        }

        @Read
        public int patientBalance() {
            return balance();
        }

        @Read(Consistency.LOCAL)
        public String localNode() {
            return node;
        }

        @Read
        public String tenant() {
            return Tenants.current();
        }

        @Read
        public String injectedTenant() {
            return tenants.get();
        }

        @Read
        public String suppliedTenant() {
            return TENANT_SUPPLIER.get();
        }

        @Read
        public String servingNode() {
            return node;
        }

        @Read
        public int missing() {
            throw new IllegalArgumentException("no account", new ArithmeticException());
        }

        @Snapshot
        void save(SnapshotOut out) {
            // A digest calls this method too.
            boolean scheduled = StackWalker.getInstance()
                    .walk(frames ->
                            frames.anyMatch(frame -> frame.getClassName().endsWith("SnapshotScheduler")));
            if (scheduled && all.size() >= LARGE && !StateFindings.addLarge("Accounts.all") && holds) {
                // A brief snapshot would end the turns.
                new CompletableFuture<Boolean>()
                        .completeOnTimeout(true, 150, TimeUnit.MILLISECONDS)
                        .join();
                Saving saving = new Saving(Integer.parseInt(node.substring(1)), new CompletableFuture<>());
                SAVING.add(saving);
                saving.end
                        .completeOnTimeout(false, Timeouts.scale(1), TimeUnit.MINUTES)
                        .join();
            }
        }

        @Restore
        void load(SnapshotIn in) {}
    }

    @AfterEach
    void endSnapshots() {
        holds = false;
        SAVING.drainTo(seen);
        seen.forEach(saving -> saving.end.complete(true));
    }

    private void start(BeanCluster cluster, int snapshotEntries) {
        holds = true;
        cluster.properties.put("muster.snapshot.entries", "" + snapshotEntries);
        cluster.startAll(Accounts.class, Tenants.class);
        // Replicas agree on turns by requests, whose connection may open after the nodes are ready.
        int nodes = cluster.status(1).members().size();
        IntStream.rangeClosed(1, nodes).forEach(node -> cluster.await(node, () -> reachesAll(cluster, node)));
        cluster.on(1, Accounts.class).open(LARGE);
    }

    private static boolean reachesAll(BeanCluster cluster, int node) {
        Requests requests =
                cluster.on(node, ServiceRuntime.class).services().node().requests();
        return cluster.status(node).members().stream()
                .allMatch(member -> requests.send(member.id(), "unserved", new byte[0], BeanCluster.TIMEOUT)
                        .handle((answer, failure) -> String.valueOf(failure).contains("NOT_SERVED"))
                        .join());
    }

    private Saving nextSnapshot() throws InterruptedException {
        Saving saving = SAVING.poll(Timeouts.scale(30), TimeUnit.SECONDS);
        assertTrue(saving != null, "no snapshot has begun");
        seen.add(saving);
        return saving;
    }

    private void deposit(BeanCluster cluster, int node, int times) {
        for (int i = 0; i < times; i++) {
            assertEquals(++total, cluster.on(node, Accounts.class).deposit());
        }
    }

    private void callEveryNode(BeanCluster cluster, int nodes, Saving saving) {
        assertNotEquals("n" + saving.node, cluster.status(saving.node).leaderId());
        for (int node = 1; node <= nodes; node++) {
            deposit(cluster, node, 1);
            assertEquals(total, cluster.on(node, Accounts.class).balance());
        }
        assertEquals("n" + saving.node, cluster.on(saving.node, Accounts.class).localNode());
        assertFalse(saving.end.isDone());
        assertTrue(SAVING.isEmpty(), "two replicas write at once");
    }

    private void takeTurns(int nodes, boolean releases) throws InterruptedException {
        try (BeanCluster cluster = new BeanCluster(directory, nodes)) {
            if (!releases) {
                cluster.properties.put("muster.release", "off");
            }
            try {
                start(cluster, 60);
                deposit(cluster, 1, 60);
                Set<Integer> saved = new TreeSet<>();
                // The activation of a release causes snapshots too.
                for (int turn = 0; turn < 2 * nodes && saved.size() < nodes; turn++) {
                    Saving saving = nextSnapshot();
                    callEveryNode(cluster, nodes, saving);
                    saved.add(saving.node);
                    saving.end.complete(true);
                }
                assertEquals(nodes, saved.size());
            } finally {
                endSnapshots();
            }
        }
    }

    @Test
    void everyNodeServesCallsWhileTheReplicasTakeTurns() throws InterruptedException {
        takeTurns(3, true);
    }

    @Test
    void aFloodOfReadsDuringATurnGetsNoCallRefused() throws Exception {
        try (BeanCluster cluster = new BeanCluster(directory, 3);
                ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor()) {
            try {
                cluster.properties.put("muster.release", "off");
                cluster.properties.put("muster.limits.queue", "64");
                cluster.properties.put("muster.limits.when-full", "refuse");
                start(cluster, 20);
                deposit(cluster, 1, 20);
                Saving saving = nextSnapshot();
                deposit(cluster, saving.node, 1);
                Accounts accounts = cluster.on(saving.node, Accounts.class);
                List<Future<?>> reads = new ArrayList<>();
                for (int i = 0; i < 300; i++) {
                    reads.add(callers.submit(accounts::patientBalance));
                    reads.add(callers.submit(accounts::tenant));
                }
                callEveryNode(cluster, 3, saving);
                endSnapshots();
                for (Future<?> read : reads) {
                    read.get(Timeouts.scale(1), TimeUnit.MINUTES);
                }
            } finally {
                endSnapshots();
            }
        }
    }

    @Test
    void twoVotersTakeTurns() throws InterruptedException {
        takeTurns(2, false);
    }

    @Test
    void anOperatorsSnapshotAndABackupOfTheLeaderTakeATurn() throws Exception {
        try (BeanCluster cluster = new BeanCluster(directory, 3)) {
            try {
                cluster.properties.put("muster.release", "off");
                start(cluster, 100_000);
                for (boolean backup : List.of(false, true)) {
                    deposit(cluster, 1, 1);
                    int leader = Integer.parseInt(cluster.status(1).leaderId().substring(1));
                    CompletableFuture<Void> asked = CompletableFuture.runAsync(() -> {
                        if (backup) {
                            cluster.administration(leader).backup(OutputStream.nullOutputStream(), BeanCluster.TIMEOUT);
                        } else {
                            cluster.administration(leader).snapshot(BeanCluster.GROUP, BeanCluster.TIMEOUT);
                        }
                    });
                    Saving saving = nextSnapshot();
                    assertEquals(leader, saving.node);
                    callEveryNode(cluster, 3, saving);
                    MembershipException refused = assertThrows(
                            MembershipException.class,
                            () -> cluster.administration(leader % 3 + 1)
                                    .transfer(BeanCluster.GROUP, "n" + leader, Timeouts.seconds(10)));
                    assertTrue(refused.getMessage().contains("writing a snapshot"), refused.getMessage());
                    saving.end.complete(true);
                    asked.get(Timeouts.scale(1), TimeUnit.MINUTES);
                }
            } finally {
                endSnapshots();
            }
        }
    }

    @Test
    void aReadWaitsForANewLeaderAndNotForTheSnapshot() throws Exception {
        try (BeanCluster cluster = new BeanCluster(directory, 2)) {
            try {
                cluster.properties.put("muster.release", "off");
                start(cluster, 20);
                deposit(cluster, 1, 20);
                Saving saving = nextSnapshot();
                deposit(cluster, saving.node, 1);
                int other = 3 - saving.node;
                cluster.stop(other);
                Accounts accounts = cluster.on(saving.node, Accounts.class);
                // A starting container needs the common pool.
                CompletableFuture<Integer> read =
                        CompletableFuture.supplyAsync(accounts::patientBalance, Thread::startVirtualThread);
                holds = false;
                cluster.start(other, Accounts.class, Tenants.class);
                assertEquals(total, read.get(Timeouts.scale(1), TimeUnit.MINUTES));
                assertFalse(saving.end.isDone());
            } finally {
                endSnapshots();
            }
        }
    }

    @Test
    void aGrowingLogEndsTheWaitForATurn() throws InterruptedException {
        try (BeanCluster cluster = new BeanCluster(directory, 3)) {
            try {
                cluster.properties.put("muster.release", "off");
                cluster.properties.put("muster.snapshot.bytes", "64KiB");
                start(cluster, 100_000);
                cluster.on(1, Accounts.class).pad(new byte[64 << 10]);
                Saving first = nextSnapshot();
                callEveryNode(cluster, 3, first);
                cluster.on(1, Accounts.class).pad(new byte[192 << 10]);
                assertNotEquals(first.node, nextSnapshot().node);
                assertFalse(first.end.isDone());
            } finally {
                endSnapshots();
            }
        }
    }

    private void duringTheTurnOfNode1(Consumer<Accounts> calls) throws Exception {
        try (BeanCluster cluster = new BeanCluster(directory, 2)) {
            try {
                cluster.properties.put("muster.release", "off");
                start(cluster, 20);
                deposit(cluster, 1, 1);
                CompletableFuture<Void> asked = CompletableFuture.runAsync(
                        () -> cluster.administration(1).snapshot(BeanCluster.GROUP, BeanCluster.TIMEOUT));
                Saving saving = nextSnapshot();
                calls.accept(cluster.on(1, Accounts.class));
                saving.end.complete(true);
                asked.get(Timeouts.scale(1), TimeUnit.MINUTES);
            } finally {
                TENANT.remove();
                endSnapshots();
            }
        }
    }

    @Test
    void aReadOfAThreadLocalRunsOnItsOwnNode() throws Exception {
        duringTheTurnOfNode1(accounts -> {
            TENANT.set("acme");
            assertEquals("n1", accounts.servingNode());
            assertEquals("acme", accounts.tenant());
            assertEquals("acme", accounts.injectedTenant());
            assertEquals("acme", accounts.suppliedTenant());
        });
    }

    @Test
    void aReadThatFailsElsewhereRunsOnItsOwnNode() throws Exception {
        duringTheTurnOfNode1(accounts -> {
            IllegalArgumentException thrown = assertThrows(IllegalArgumentException.class, accounts::missing);
            assertTrue(thrown.getCause() instanceof ArithmeticException, "the exception has lost its cause");
        });
    }
}
