package io.muster.bench;

import io.muster.Administration;
import io.muster.LargeMap;
import io.muster.MusterNode;
import io.muster.cdi.Cluster;
import io.muster.cdi.Migrate;
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import io.muster.cdi.extension.MusterExtension;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jboss.weld.environment.se.Weld;
import org.jboss.weld.environment.se.WeldContainer;

/** A node process with one of three builds of a bean. {@link SwitchBenchmark} commands it. */
public final class SwitchNode {
    /** Each of three nodes makes a third of 300 writes a second. */
    private static final long PERIOD_NANOS = 10_000_000;

    private static final int FILL = 20_000;

    private final Accounts bean;
    private final Cluster cluster;
    private final AtomicLong longestWrite = new AtomicLong();
    private final AtomicLong failures = new AtomicLong();
    private final AtomicLong heap = new AtomicLong();
    private CompletableFuture<Void> background = CompletableFuture.completedFuture(null);
    private volatile boolean running;

    private SwitchNode(Accounts bean, Cluster cluster) {
        this.bean = bean;
        this.cluster = cluster;
    }

    /** A value that writes replace. */
    public record Statement(String owner, long balance) {}

    /** A value that writes change in place. */
    public static final class Account {
        String owner = "";
        long balance;
    }

    /** The first build. */
    @Replicated("Accounts")
    public static class Accounts {
        final Map<String, Statement> statements = new LargeMap<>();
        final Map<String, Account> accounts = new HashMap<>();

        /** Creates a range of accounts. */
        @Write
        public void fill(int from, int to, boolean mutable) {
            for (int number = from; number < to; number++) {
                String owner = "owner-" + number * 2654435761L + "@example.org";
                if (mutable) {
                    accounts.computeIfAbsent("account-" + number, _ -> new Account()).owner = owner;
                } else {
                    statements.put("account-" + number, new Statement(owner, 0));
                }
            }
        }

        /** Adds to a balance. */
        @Write
        public void deposit(int number) {
            statements.computeIfPresent(
                    "account-" + number, (_, old) -> new Statement(old.owner, old.balance + amount()));
        }

        long amount() {
            return 100;
        }
    }

    /** The build with a changed write. */
    @Replicated("Accounts")
    public static class Changed extends Accounts {
        @Override
        long amount() {
            return 99;
        }
    }

    /** The build that converts every value. */
    @Replicated("Accounts")
    public static class Migrating extends Accounts {
        @Migrate(1)
        void toCents() {
            statements.replaceAll((_, old) -> new Statement(old.owner.toUpperCase(Locale.ROOT), 100 * old.balance));
        }
    }

    /**
     * Runs one node until its standard input ends.
     *
     * @param args node id, port, peers, data directory, simple name of the bean's class
     * @throws Exception if the standard input cannot be read
     */
    public static void main(String[] args) throws Exception {
        Map<String, String> properties = Map.of(
                "muster.node.id", args[0],
                "muster.node.host", "127.0.0.1",
                "muster.peers", args[2],
                "muster.data.dir", args[3],
                "muster.tls.mode", "off",
                "muster.write.timeout", "1m",
                "muster.shutdown.timeout", "1m");
        Class<? extends Accounts> type =
                Class.forName(SwitchNode.class.getName() + "$" + args[4]).asSubclass(Accounts.class);
        try (WeldContainer container = start(properties, type);
                BufferedReader commands =
                        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            SwitchNode program = new SwitchNode(
                    container.select(type).get(),
                    container.select(Cluster.class).get());
            for (String line = commands.readLine(); line != null; line = commands.readLine()) {
                System.out.println(program.run(line.split(" ", -1)));
            }
        }
    }

    /** Runs a command, whose words are the verb, the number of accounts and their kind. */
    private String run(String[] words) throws InterruptedException {
        int count = Integer.parseInt(words[1]);
        switch (words[0]) {
            case "ready" -> awaitReady(cluster);
            case "fill" -> {
                for (int from = 0; from < count; from += FILL) {
                    bean.fill(from, Math.min(count, from + FILL), words[2].equals("mutable"));
                }
            }
            case "snapshot" -> cluster.administration().snapshot(MusterNode.DEFAULT_GROUP, Duration.ofMinutes(5));
            case "load" -> start(() -> load(count));
            case "watch" -> start(this::watchHeap);
            case "heap" -> heap.set(liveHeap());
            case "stop" -> {
                running = false;
                background.join();
                return longestWrite.getAndSet(0) + " " + heap.getAndSet(0) + " " + failures.getAndSet(0);
            }
            default -> throw new IllegalArgumentException("unknown command: " + words[0]);
        }
        return "0 0 0";
    }

    static void awaitReady(Cluster cluster) throws InterruptedException {
        long deadline = System.nanoTime() + Duration.ofMinutes(5).toNanos();
        while (!cluster.glance().ready()) {
            if (System.nanoTime() - deadline > 0) {
                throw new IllegalStateException("not ready: " + cluster.glance().reason());
            }
            Thread.sleep(50);
        }
    }

    private void start(Runnable task) {
        running = true;
        background =
                CompletableFuture.runAsync(task, each -> Thread.ofPlatform().start(each));
    }

    private static long liveHeap() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    /** Records the largest live heap during a switch. The collections pause the node, so no call is timed meanwhile. */
    private void watchHeap() {
        while (running) {
            if (cluster.administration()
                    .release(MusterNode.DEFAULT_GROUP)
                    .map(Administration.ReleaseStatus::progress)
                    .isPresent()) {
                heap.accumulateAndGet(liveHeap(), Math::max);
                LockSupport.parkNanos(Duration.ofSeconds(3).toNanos());
            }
            LockSupport.parkNanos(PERIOD_NANOS);
        }
    }

    /** Starts writes at a fixed rate. A write is timed from when it was due. */
    private void load(int count) {
        try (ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor()) {
            for (long next = System.nanoTime(); running; next += PERIOD_NANOS) {
                long due = next;
                LockSupport.parkNanos(due - System.nanoTime());
                callers.execute(() -> call(ThreadLocalRandom.current().nextInt(count), due));
            }
        }
    }

    private void call(int number, long due) {
        try {
            bean.deposit(number);
            long nanos = System.nanoTime() - due;
            if (longestWrite.getAndAccumulate(nanos, Math::max) < nanos && nanos > 50 * PERIOD_NANOS) {
                System.getLogger(SwitchNode.class.getName())
                        .log(System.Logger.Level.INFO, "a write took " + nanos / 1_000_000 + " ms");
            }
        } catch (RuntimeException e) {
            failures.incrementAndGet();
            System.getLogger(SwitchNode.class.getName()).log(System.Logger.Level.WARNING, "a call has failed", e);
        }
    }

    static WeldContainer start(Map<String, String> properties, Class<?> bean) {
        properties.forEach(System::setProperty);
        return new Weld()
                .disableDiscovery()
                .skipShutdownHook()
                .addExtension(new MusterExtension())
                .addBeanClasses(bean)
                .initialize();
    }
}
