package io.muster.bench;

import io.muster.MusterNode;
import io.muster.cdi.Read;
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import io.muster.cdi.service.ServiceRuntime;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jboss.weld.environment.se.WeldContainer;

/** A node process with a bean of mutable values and one of immutable ones. {@link PauseBenchmark} commands it. */
public final class PauseNode {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    /** Each of three nodes makes a third of 1,000 writes a second. */
    private static final long PERIOD_NANOS = 3_000_000;

    private static final int FILL = 20_000;

    private final WeldContainer container;
    private final MusterNode node;
    private final AtomicLong longestWrite = new AtomicLong();
    private final AtomicLong longestRead = new AtomicLong();
    private final AtomicLong failures = new AtomicLong();
    private CompletableFuture<Void> load = CompletableFuture.completedFuture(null);
    private volatile boolean loading;

    private PauseNode(WeldContainer container) {
        this.container = container;
        this.node = container.select(ServiceRuntime.class).get().services().node();
    }

    /** The calls of both beans. */
    public interface Accounts {
        /** Creates a range of accounts, each with a text of {@code bytes} characters. */
        void fill(long from, long to, int bytes);

        /** Adds one to a balance. */
        void deposit(long key);

        /** Returns a balance. */
        long balance(long key);
    }

    /** A value that writes change in place. */
    public static final class Account {
        String text = "";
        long balance;
    }

    /** A value that writes replace. */
    public record Statement(String text, long balance) {}

    /** The state of mutable values. */
    @Replicated(group = "mutable")
    public static class Mutable implements Accounts {
        private final Map<Long, Account> all = new HashMap<>();

        @Write
        @Override
        public void fill(long from, long to, int bytes) {
            for (long key = from; key < to; key++) {
                Account account = new Account();
                account.text = "x".repeat(bytes);
                all.put(key, account);
            }
        }

        @Write
        @Override
        public void deposit(long key) {
            all.computeIfAbsent(key, absent -> new Account()).balance++;
        }

        @Read
        @Override
        public long balance(long key) {
            Account account = all.get(key);
            return account == null ? 0 : account.balance;
        }
    }

    /** The state of immutable values. */
    @Replicated(group = "immutable")
    public static class Immutable implements Accounts {
        private final Map<Long, Statement> all = new HashMap<>();

        @Write
        @Override
        public void fill(long from, long to, int bytes) {
            for (long key = from; key < to; key++) {
                all.put(key, new Statement("x".repeat(bytes), 0));
            }
        }

        @Write
        @Override
        public void deposit(long key) {
            all.merge(key, new Statement("", 1), (old, one) -> new Statement(old.text, old.balance + 1));
        }

        @Read
        @Override
        public long balance(long key) {
            Statement statement = all.get(key);
            return statement == null ? 0 : statement.balance;
        }
    }

    /**
     * Runs one node until its standard input ends.
     *
     * @param args node id, port, peers, data directory
     * @throws IOException if the standard input cannot be read
     */
    public static void main(String[] args) throws IOException {
        Map<String, String> properties = Map.of(
                "muster.node.id", args[0],
                "muster.node.host", "127.0.0.1",
                "muster.peers", args[2],
                "muster.data.dir", args[3],
                "muster.tls.mode", "off",
                "muster.write.timeout", "1m",
                "muster.read.timeout", "1m",
                "muster.snapshot.entries", "100000000");
        try (WeldContainer container = BeanCluster.start(properties, new Class<?>[] {Mutable.class, Immutable.class});
                BufferedReader commands =
                        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            PauseNode program = new PauseNode(container);
            for (String line = commands.readLine(); line != null; line = commands.readLine()) {
                System.out.println(program.run(line.split(" ", -1)));
            }
        }
    }

    /** Runs a command, whose words are the verb, the group, the number of entries and the bytes of each. */
    private String run(String[] words) {
        String group = words[1];
        Class<? extends Accounts> type = group.equals("mutable") ? Mutable.class : Immutable.class;
        Accounts bean = container.select(type).get();
        long entries = Long.parseLong(words[2]);
        switch (words[0]) {
            case "fill" -> {
                node.awaitLeader(group, TIMEOUT);
                for (long from = 0; from < entries; from += FILL) {
                    bean.fill(from, Math.min(entries, from + FILL), Integer.parseInt(words[3]));
                }
            }
            case "start" -> {
                // Waits until this node has caught up.
                bean.balance(0);
                loading = true;
                load = CompletableFuture.runAsync(
                        () -> load(bean, entries), task -> Thread.ofPlatform().start(task));
            }
            case "snapshot" -> {
                longestWrite.set(0);
                longestRead.set(0);
                node.administration().snapshot(group, TIMEOUT);
            }
            case "stop" -> {
                loading = false;
                load.join();
            }
            default -> throw new IllegalArgumentException("unknown command: " + words[0]);
        }
        return longestWrite + " " + longestRead + " " + failures;
    }

    /** Starts writes at a fixed rate, each followed by a read. A write is timed from when it was due. */
    private void load(Accounts bean, long entries) {
        try (ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor()) {
            for (long next = System.nanoTime(); loading; next += PERIOD_NANOS) {
                long due = next;
                LockSupport.parkNanos(due - System.nanoTime());
                callers.execute(() -> call(bean, ThreadLocalRandom.current().nextLong(entries), due));
            }
        }
    }

    private void call(Accounts bean, long key, long due) {
        try {
            bean.deposit(key);
            long written = System.nanoTime();
            longestWrite.accumulateAndGet(written - due, Math::max);
            if (bean.balance(key) == 0) {
                throw new IllegalStateException("a read has missed the write before it");
            }
            longestRead.accumulateAndGet(System.nanoTime() - written, Math::max);
        } catch (RuntimeException e) {
            failures.incrementAndGet();
            System.getLogger(PauseNode.class.getName()).log(System.Logger.Level.WARNING, "a call has failed", e);
        }
    }
}
