package io.muster.node.telemetry;

import io.muster.Consistency;
import io.muster.MusterConfig;
import io.muster.Outcome;
import io.muster.apply.keys.KeyBudget;
import io.muster.codec.CopyBudget;
import io.muster.config.CountLimits;
import io.muster.config.RuntimeKeys;
import io.muster.heap.HeapBudget;
import io.muster.heap.JvmHeap;
import io.muster.internal.NodeInternals;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/** The counters of one node, by their published names. Thread-safe. */
public final class NodeMetrics {
    private final LongAdder written = new LongAdder();
    private final LongAdder definite = new LongAdder();
    private final LongAdder unknown = new LongAdder();
    private final EnumMap<Consistency, LongAdder> reads = new EnumMap<>(Consistency.class);
    private final LongAdder leaseFallbacks = new LongAdder();
    private final LongAdder readFailures = new LongAdder();
    private final LongAdder divergences = new LongAdder();
    private final LongAdder divergenceRepairs = new LongAdder();
    private final LongAdder overloadRefusals = new LongAdder();
    private final LongAdder stops = new LongAdder();
    private final LongAdder elections = new LongAdder();
    private final LongAdder leaderChanges = new LongAdder();
    private final LongAdder batches = new LongAdder();
    private final LongAdder entries = new LongAdder();
    private final LongAdder snapshots = new LongAdder();
    private final LongAdder snapshotBytes = new LongAdder();
    private final LongAdder snapshotsFailed = new LongAdder();
    private final LongAdder snapshotsFetched = new LongAdder();
    private final LongAccumulator pauseMax = new LongAccumulator(Math::max, 0);

    private volatile long diskFree = -1;
    private volatile StorageObserver observer = StorageObserver.NONE;

    private final CountLimits limits = new CountLimits();
    private final HeapBudget heap;
    private final NodeTelemetry telemetry;
    private final KeyBudget keyBudget;
    private final CopyBudget copyBudget;

    /** Creates metrics that belong to no node, with the tracing of writes disabled. */
    public NodeMetrics() {
        this("", 0, new KeyBudget(Long.MAX_VALUE, 0), new HeapBudget(Long.MAX_VALUE, new JvmHeap()), () -> {
            throw new IllegalStateException("these metrics belong to no node");
        });
    }

    /** Creates the metrics of a node. {@code port} is not called before the node's construction has ended. */
    public NodeMetrics(MusterConfig config, HeapBudget heap, Supplier<NodeInternals> port) {
        this(config.node().id(), config.get(RuntimeKeys.TRACING_SAMPLE_EVERY), new KeyBudget(config, heap), heap, port);
    }

    private NodeMetrics(
            String node, long sampleEvery, KeyBudget keyBudget, HeapBudget heap, Supplier<NodeInternals> port) {
        this.copyBudget = new CopyBudget(heap.copies()).within(heap::admitsCopies);
        this.keyBudget = keyBudget;
        this.telemetry = new NodeTelemetry(node, sampleEvery, limits, port);
        this.heap = heap;
        for (Consistency level : Consistency.values()) {
            reads.put(level, new LongAdder());
        }
    }

    public HeapBudget heapBudget() {
        return heap;
    }

    public CountLimits limits() {
        return limits;
    }

    /** Returns the node's heap budget for idempotency keys. */
    public KeyBudget keyBudget() {
        return keyBudget;
    }

    /** Returns the node's heap budget for copies of states. */
    public CopyBudget copyBudget() {
        return copyBudget;
    }

    public NodeTelemetry telemetry() {
        return telemetry;
    }

    /** Sets the observer that is notified of snapshots and of changes in disk space. */
    public void observe(StorageObserver storage) {
        observer = storage;
    }

    public StorageObserver observer() {
        return observer;
    }

    public void written() {
        written.increment();
    }

    public void failed(Outcome outcome) {
        (outcome == Outcome.UNKNOWN ? unknown : definite).increment();
    }

    /** Counts a successful read. {@code fellBack} is true for a lease read that found no valid lease. */
    public void read(Consistency level, boolean fellBack) {
        Objects.requireNonNull(reads.get(level)).increment();
        if (fellBack) {
            leaseFallbacks.increment();
        }
    }

    public void readFailed() {
        readFailures.increment();
    }

    /** Counts a write that this node has refused as an overloaded leader. */
    public void overloadRefused() {
        overloadRefusals.increment();
    }

    public void diverged() {
        divergences.increment();
    }

    public void divergenceRepaired() {
        divergenceRepairs.increment();
    }

    public void stopped() {
        stops.increment();
    }

    public void election() {
        elections.increment();
    }

    public void leaderChanged() {
        leaderChanges.increment();
    }

    public void applied(int count) {
        batches.increment();
        entries.add(count);
    }

    /**
     * Counts a snapshot that this node has taken and stored durably, and adds its size to the total of snapshot bytes.
     */
    public void snapshotTaken(long bytes) {
        snapshots.increment();
        snapshotBytes.add(bytes);
    }

    public void snapshotFailed() {
        snapshotsFailed.increment();
    }

    /** Counts a snapshot received from another node. */
    public void snapshotFetched() {
        snapshotsFetched.increment();
    }

    /** Records how long capturing a snapshot has blocked commands. */
    public void paused(long nanos) {
        pauseMax.accumulate(nanos);
    }

    /** Records the free bytes on the log's disk; -1 if unknown. */
    public void diskFree(long bytes) {
        diskFree = bytes;
    }

    /** Returns the current values of all counters by name. */
    public Map<String, Long> values() {
        Map<String, Long> values = new TreeMap<>();
        telemetry.addTo(values);
        values.put("muster_raft_proposals_total{outcome=\"applied\"}", written.sum());
        values.put("muster_raft_proposals_total{outcome=\"definite\"}", definite.sum());
        values.put("muster_raft_proposals_total{outcome=\"unknown\"}", unknown.sum());
        values.put("muster_outcome_unknown_total", unknown.sum());
        reads.forEach((level, count) -> values.put(
                "muster_read_total{consistency=\"" + level.name().toLowerCase(Locale.ROOT) + "\"}", count.sum()));
        values.put("muster_read_lease_fallback_total", leaseFallbacks.sum());
        values.put("muster_read_failures_total", readFailures.sum());
        values.put("muster_overload_refused_total", overloadRefusals.sum());
        values.put("muster_divergences_total", divergences.sum());
        values.put("muster_divergence_repairs_total", divergenceRepairs.sum());
        values.put("muster_apply_stops_total", stops.sum());
        values.put("muster_raft_elections_total", elections.sum());
        values.put("muster_raft_leader_changes_total", leaderChanges.sum());
        values.put("muster_apply_batches_total", batches.sum());
        values.put("muster_apply_entries_total", entries.sum());
        values.put("muster_snapshot_total{outcome=\"taken\"}", snapshots.sum());
        values.put("muster_snapshot_total{outcome=\"failed\"}", snapshotsFailed.sum());
        values.put("muster_snapshot_bytes_total", snapshotBytes.sum());
        values.put("muster_snapshot_installs_total", snapshotsFetched.sum());
        values.put("muster_snapshot_pause_microseconds_max", pauseMax.get() / 1_000);
        values.put("muster_disk_free_bytes", diskFree);
        return values;
    }
}
