package io.muster.config;

import io.muster.MusterConfig;
import io.muster.MusterNode;
import io.muster.scope.AcceptedWork;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

/**
 * The one total for all data that Muster keeps on the heap. Every member stores the same data, so the total follows the
 * member with the smallest heap. Apply never reads it: a limit that changes state reaches it through the log. This
 * class is thread-safe.
 */
public final class HeapBudget {
    /** The size that each shard, the topics and the collections may always have. It fits the largest value. */
    public static final long GROUP_BYTES_MIN = 2 << 20;

    /** The properties that replace the budget for their kind of data, even if they are set to their defaults. */
    static final Set<String> LIMIT_KEYS = Set.of(
            "muster.shard.max-bytes",
            "muster.idempotency.max-bytes",
            "muster.topics.max-bytes",
            "muster.collections.max-bytes");

    /** The heap that is left to the container, the application and the buffers. */
    private static final long RESERVE = 160L << 20;

    /** A handshake carries the budget divided by a number of parts. Each prefix of a group's name adds some. */
    private static final Map<String, Integer> SERVICE_PARTS =
            Map.of("muster-shard-", 5, "muster-topics", 1, "muster-data", 1);

    private static final int BASE_PARTS = 3;

    /** The heap from which buffers have their full size. */
    private static final long FULL_BUFFERS_HEAP = 960L << 20;

    private final long heap;
    private final int parts;
    private final long ownUnit;
    private final List<Account> accounts = new CopyOnWriteArrayList<>();

    private volatile long total;
    private volatile long overdraft;
    private volatile long followedUnit;
    private SortedSet<Long> units = new TreeSet<>();
    private volatile boolean loaded;

    /** The heap that one holder of data takes, such as a shard. */
    public final class Account {
        private final LongSupplier bytes;
        private final boolean fixed;
        private volatile long evictable;

        private Account(LongSupplier bytes, boolean fixed) {
            this.bytes = bytes;
            this.fixed = fixed;
        }

        /** Records how many of the bytes can be evicted. They count as free for the other holders. */
        public void setEvictable(long value) {
            evictable = value;
        }

        private long occupied() {
            return Math.max(0, bytes.getAsLong() - evictable);
        }

        /** Returns the heap that this holder may occupy, which is more for {@link AcceptedWork}. */
        public long allowed() {
            return allowedWithin(AcceptedWork.isRunning() ? total + overdraft : total);
        }

        /** Returns the heap for idempotency keys. Accepted work needs keys too, so they are refused last. */
        public long allowedForKeys() {
            return Math.max(total / 16, allowedWithin(total + overdraft / 2));
        }

        private long allowedWithin(long max) {
            if (ownUnit == 0) {
                return Long.MAX_VALUE;
            }
            long own = occupied();
            long all = Math.max(own, HeapBudget.this.occupied());
            // The holders divide an excess, so that it does not use up the reserves inside each of them.
            return all <= max ? max - all + own : (long) ((double) max / all * own);
        }
    }

    /** Gives the services their node's budget. A node's telemetry implements it. */
    public interface Source {
        /** Returns the budget. */
        HeapBudget heapBudget();
    }

    /** Creates the budget of a node that has the named groups. */
    public HeapBudget(MusterConfig config, Collection<String> groups) {
        this.heap = config.get(RuntimeKeys.HEAP).orElse(Runtime.getRuntime().maxMemory());
        this.parts = BASE_PARTS
                + SERVICE_PARTS.entrySet().stream()
                        .filter(part -> groups.stream().anyMatch(group -> group.startsWith(part.getKey())))
                        .mapToInt(Map.Entry::getValue)
                        .sum();
        this.ownUnit = config.client() || config.membership().witness() ? 0 : budgetOf(heap) / parts;
        follow(List.of());
    }

    private static long budgetOf(long heap) {
        return Math.max(heap / 2, (heap - RESERVE) / 10 * 9);
    }

    private static long heapOf(long budget) {
        return Math.min(2 * budget, budget / 9 * 10 + RESERVE);
    }

    /** Returns the most data that a node with a budget can run with. */
    private static long capacityOf(long budget) {
        return budget + (heapOf(budget) - budget) / 2;
    }

    /** Returns whether a group belongs to a service that has an account. */
    public static boolean covers(String group) {
        return SERVICE_PARTS.keySet().stream().anyMatch(group::startsWith);
    }

    /** Returns the budget of a node. */
    public static HeapBudget of(MusterNode node) {
        return node.telemetry() instanceof Source source
                ? source.heapBudget()
                : new HeapBudget(node.config(), node.groups());
    }

    /** Returns the heap that this node may plan with. */
    public long heap() {
        return heap;
    }

    /** Returns this node's budget as a handshake carries it, or 0 if it stores no state. */
    public long ownUnit() {
        return ownUnit;
    }

    /**
     * Adds a holder of data.
     *
     * @param bytes returns its heap bytes at once, on any thread
     * @param fixed whether the application has set its limit
     */
    public Account open(LongSupplier bytes, boolean fixed) {
        Account account = new Account(bytes, fixed);
        accounts.add(account);
        return account;
    }

    /** Adopts the {@link #ownUnit} of the other members that store state. */
    public synchronized void follow(Collection<Long> others) {
        units = new TreeSet<>(others);
        units.add(ownUnit);
        long unit = smallestThatFits();
        if (!loaded || unit != followedUnit) {
            adopt(unit, loaded ? used() : Long.MAX_VALUE);
        }
    }

    /** Declares that the accounts show all stored data. Until then, the total is all that the heap can hold. */
    public synchronized void loaded() {
        if (!loaded) {
            adopt(smallestThatFits(), used());
            loaded = true;
        }
    }

    public boolean isLoaded() {
        return loaded;
    }

    /** Returns whether a service has an account. It then calls {@link #loaded}. */
    public boolean hasServices() {
        return parts > BASE_PARTS;
    }

    private long smallestThatFits() {
        for (long unit : units.headSet(units.last())) {
            if ((loaded && unit >= followedUnit) || fits(unit * parts)) {
                return unit;
            }
        }
        return units.last();
    }

    private boolean fits(long budget) {
        long stored = 0;
        long guaranteed = 0;
        for (Account account : accounts) {
            long bytes = account.fixed ? 0 : account.bytes.getAsLong();
            stored += bytes;
            guaranteed += Math.min(bytes, GROUP_BYTES_MIN);
        }
        return stored <= Math.max(capacityOf(budget), budget + guaranteed);
    }

    private void adopt(long unit, long stored) {
        long budget = unit * parts;
        long real = budgetOf(Runtime.getRuntime().maxMemory());
        total = Math.clamp(stored, budget, capacityOf(Math.max(budget, real)));
        overdraft = Math.max(total / 32, (heapOf(budget) - total) / 4);
        followedUnit = unit;
    }

    /** Returns whether the stored data does not fit this node, so that the total follows a larger member. */
    public boolean isTooSmall() {
        return ownUnit > 0 && ownUnit < followedUnit;
    }

    /** Returns the heap bytes that all holders together may take. */
    public long total() {
        return total;
    }

    /** Returns the heap bytes that count against the total. */
    public long used() {
        return sum(account -> account.bytes.getAsLong());
    }

    /** Returns the part of {@link #used} that cannot be evicted. */
    public long occupied() {
        return sum(Account::occupied);
    }

    private long sum(ToLongFunction<Account> size) {
        long derived = 0;
        long fixed = 0;
        for (Account account : accounts) {
            if (account.fixed) {
                fixed += account.bytes.getAsLong();
            } else {
                derived += size.applyAsLong(account);
            }
        }
        // A limit that the application has set must not shut out the other kinds.
        return derived + Math.min(fixed, followedUnit * parts / 2);
    }

    /** Returns the heap for the copies of states that snapshots and digests are using. */
    public long copies() {
        return heap / 10;
    }

    /** Returns the size of a local buffer: {@code max} in a large heap, and at least a quarter of that. */
    public long buffer(long max) {
        return Math.clamp((long) ((double) max * heap / FULL_BUFFERS_HEAP), max / 4, max);
    }
}
