package io.muster.config;

import io.muster.MusterConfig;
import io.muster.MusterNode;
import java.util.Collection;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Divides the heap among the kinds of data that Muster keeps. Every member stores the same data, so the shares follow
 * the member with the smallest heap. Apply never reads them: a limit that changes state reaches it through the log.
 * This class is thread-safe.
 */
public final class HeapBudget {
    /** The heap that is left to the container, the application and the buffers before anything is divided. */
    private static final long RESERVE = 160L << 20;

    /** The heap from which buffers have their full size. */
    private static final long FULL_BUFFERS_HEAP = 960L << 20;

    private final long heap;
    private final long ownUnit;
    private final boolean declared;
    private volatile long unit;
    private volatile boolean enforced;

    /** A kind of data. Those that a node lacks leave their share to the others. */
    public enum Share {
        SHARDS(5, "muster-shard-", "muster.shard.max-bytes"),
        KEYS(3, "", "muster.idempotency.max-bytes"),
        TOPICS(1, "muster-topics", "muster.topics.max-bytes"),
        COLLECTIONS(1, "muster-data", "muster.collections.max-bytes");

        private final int units;
        private final String groupPrefix;
        private final String key;

        Share(int units, String groupPrefix, String key) {
            this.units = units;
            this.groupPrefix = groupPrefix;
            this.key = key;
        }

        /** Returns whether the application has set the limit of this kind, which then replaces its share. */
        public boolean isReplaced(MusterConfig config) {
            return config.beans().containsKey(key);
        }

        static boolean isKey(String name) {
            return Stream.of(values()).anyMatch(share -> share.key.equals(name));
        }
    }

    /** Gives the services their node's budget. A node's telemetry implements it. */
    public interface Source {
        /** Returns the budget. */
        HeapBudget heapBudget();
    }

    /** Creates the budget of a node that has the named groups. */
    public HeapBudget(MusterConfig config, Collection<String> groups) {
        Optional<Long> set = config.get(RuntimeKeys.HEAP);
        this.declared = set.isPresent();
        this.heap = set.orElse(Runtime.getRuntime().maxMemory());
        int units = Stream.of(Share.values())
                .filter(share -> groups.stream().anyMatch(group -> group.startsWith(share.groupPrefix)))
                .mapToInt(share -> share.units)
                .sum();
        long total = Math.max(heap / 2, (heap - RESERVE) / 10 * 9);
        this.ownUnit = config.client() || config.membership().witness() ? 0 : total / Math.max(1, units);
        follow(0, false);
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

    /** Returns the bytes of one unit of the shares that this node's heap allows, or 0 if it stores no state. */
    public long ownUnit() {
        return ownUnit;
    }

    /**
     * Adopts what is known of the cluster.
     *
     * @param smallest the least {@link #ownUnit} of the other members, or 0 if none is known
     * @param budgeted whether the cluster has had this budget from its beginning
     */
    public void follow(long smallest, boolean budgeted) {
        unit = ownUnit == 0 || smallest == 0 ? Math.max(ownUnit, smallest) : Math.min(ownUnit, smallest);
        enforced = budgeted || declared;
    }

    /** Returns the heap bytes of a share. It has no bound on a client that has met no member with a budget. */
    public long bytes(Share share) {
        long known = unit;
        return known == 0 ? Long.MAX_VALUE : known * share.units;
    }

    /**
     * Returns whether work beyond a share is refused. In a cluster that began without this budget the shares only
     * evict, because its applications may rely on the earlier limits.
     *
     * <p>Until {@code muster.limits.heap} is set there, topics lose only handled messages to their share, and no
     * idempotency key is dropped within its window. A shard's share bounds only its finished work, and only once all
     * members have this budget. That bound grows to five times the size of the failures, so that they keep their
     * extended retention.
     */
    public boolean isEnforced() {
        return enforced;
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
