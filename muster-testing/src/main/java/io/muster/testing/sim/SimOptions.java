package io.muster.testing.sim;

import io.muster.raft.ElectionTiming;
import io.muster.raft.ReplicationLimits;

/**
 * The parameters of a simulated cluster.
 *
 * @param nodes number of voters
 * @param groups number of Raft groups on each node
 * @param tickMicros length of a tick
 * @param timing heartbeat and election timeout in ticks
 * @param limits flow-control limits
 * @param segmentBytes size of a log segment
 * @param sessionMillis idle time after which the session of a node expires
 * @param snapshotEntries number of entries between snapshots; a tenth of them stays in the log
 * @param pace speed of the disk and the state machine
 * @param witness number of the node that keeps no state, from 1; 0 if all do
 */
public record SimOptions(
        int nodes,
        int groups,
        long tickMicros,
        ElectionTiming timing,
        ReplicationLimits limits,
        int segmentBytes,
        long sessionMillis,
        long snapshotEntries,
        Pace pace,
        int witness) {
    /**
     * The options for a three-node cluster with one Raft group, a heartbeat every 100 ms, an election timeout of 1 s
     * and ticks of 10 ms.
     */
    public static final SimOptions THREE_NODES = new SimOptions(
            3,
            1,
            10_000,
            new ElectionTiming(10, 100, 100),
            ReplicationLimits.DEFAULT,
            64 << 10,
            3_600_000,
            100_000,
            Pace.FAST,
            0);

    /**
     * How long things take on a node, in microseconds.
     *
     * @param forceMin minimum duration of an fsync
     * @param forceSpread maximum random addition to that duration
     * @param handover maximum latency of a hand-off between threads
     * @param apply maximum time to apply a batch
     */
    public record Pace(long forceMin, long forceSpread, long handover, long apply) {
        /** The latencies of a fast machine. */
        public static final Pace FAST = new Pace(200, 800, 200, 300);
    }

    /** Returns a copy with the given number of voters. */
    public SimOptions withNodes(int voters) {
        return new SimOptions(
                voters,
                groups,
                tickMicros,
                timing,
                limits,
                segmentBytes,
                sessionMillis,
                snapshotEntries,
                pace,
                witness);
    }

    /** Returns a copy with the given number of groups. */
    public SimOptions withGroups(int count) {
        return new SimOptions(
                nodes, count, tickMicros, timing, limits, segmentBytes, sessionMillis, snapshotEntries, pace, witness);
    }

    /** Returns a copy with the given heartbeat and election timing. */
    public SimOptions withTiming(ElectionTiming ticks) {
        return new SimOptions(
                nodes, groups, tickMicros, ticks, limits, segmentBytes, sessionMillis, snapshotEntries, pace, witness);
    }

    /** Returns a copy with the given flow-control limits. */
    public SimOptions withLimits(ReplicationLimits bounds) {
        return new SimOptions(
                nodes, groups, tickMicros, timing, bounds, segmentBytes, sessionMillis, snapshotEntries, pace, witness);
    }

    /** Returns a copy of these options in which client sessions expire after the given idle time. */
    public SimOptions withSessionMillis(long millis) {
        return new SimOptions(
                nodes, groups, tickMicros, timing, limits, segmentBytes, millis, snapshotEntries, pace, witness);
    }

    /** Returns a copy with the given number of entries between snapshots. */
    public SimOptions withSnapshots(long entries) {
        return new SimOptions(
                nodes, groups, tickMicros, timing, limits, segmentBytes, sessionMillis, entries, pace, witness);
    }

    /**
     * Returns a copy of these options in which one node is a witness, which votes but has no state machine. {@code
     * number} identifies that node, counting from 1; 0 means no witness.
     */
    public SimOptions withWitness(int number) {
        return new SimOptions(
                nodes, groups, tickMicros, timing, limits, segmentBytes, sessionMillis, snapshotEntries, pace, number);
    }

    /** Returns whether these options make the node a witness, which votes but has no state machine. */
    public boolean isWitness(SimNode node) {
        return node.index() + 1 == witness;
    }

    /**
     * Returns the election timeout.
     *
     * @return the timeout in microseconds, without jitter
     */
    public long electionMicros() {
        return tickMicros * timing.electionTicks();
    }
}
