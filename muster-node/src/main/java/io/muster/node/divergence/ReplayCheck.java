package io.muster.node.divergence;

import io.muster.codes.NodeCodes;
import io.muster.duty.ConfinedTo;
import io.muster.node.telemetry.NodeLogger;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayDeque;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Warns when a restart replays commands with code other than the code that first applied them.
 *
 * <p>An orderly stop records the replica's hashes. A replay that arrives at the same state is harmless, and is not
 * reported. Any other warning lasts until the process ends or an operator chooses a state.
 */
@ConfinedTo("apply")
public final class ReplayCheck {
    static final String CODE = NodeCodes.REPLAYED_BY_CHANGED_CODE;

    private static final Logger LOG = System.getLogger(NodeLogger.NAME);

    private record Finding(String text, List<String> writes) {}

    private final String group;
    private final ReplicaBuilds builds;
    private final CheckpointHistory digests;
    private final ArrayDeque<ReplicaBuilds.Run> runs;

    /** The writes that were replayed with other code, and whose outcome has not been found equal. */
    private final SortedSet<String> writes = new TreeSet<>();

    private long lastCommand;
    private long results;
    private volatile @Nullable Finding finding;

    ReplayCheck(DivergenceContext context, CheckpointHistory digests) {
        this.group = context.group();
        this.builds = context.builds();
        this.digests = digests;
        this.runs = new ArrayDeque<>(builds.runs());
    }

    /** Returns the warning for the status, or null. Thread-safe. */
    public @Nullable String warning() {
        Finding known = finding;
        return known == null ? null : known.text;
    }

    /** Returns the writes that the warning names. Thread-safe. */
    public List<String> writes() {
        Finding known = finding;
        return known == null ? List.of() : known.writes;
    }

    /** Records an applied entry. {@code method} names the write that it ran, or is empty if it ran none. */
    void onApplied(long index, String method, long historyHash) {
        results = historyHash;
        lastCommand = method.isEmpty() ? lastCommand : index;
        while (!runs.isEmpty() && runs.getFirst().last() < index) {
            runs.removeFirst();
        }
        ReplicaBuilds.Run run = runs.peekFirst();
        if (run == null) {
            return;
        }
        boolean added = run.build() != builds.build()
                && !method.isEmpty()
                && writes.size() < Rollout.WRITES_MAX
                && writes.add(method);
        ReplicaBuilds.Hashes before = run.hashes();
        if (before == null && added) {
            report(Level.WARNING, "No hashes were recorded at the stop, so the outcome cannot be checked");
        } else if (before != null && index == run.last() && !writes.isEmpty()) {
            verify(before);
        }
    }

    private void verify(ReplicaBuilds.Hashes before) {
        Long state = digests.digest();
        boolean sameResults = results == before.results();
        // A state machine without a digest returns 0.
        if (state != null && state == before.state() && (sameResults || state != 0)) {
            writes.clear();
            finding = null;
        } else if (sameResults) {
            report(Level.WARNING, "The results are the same, but the state differs, as it does with a new field");
        } else {
            report(Level.ERROR, "The results and the state differ from those before the stop");
        }
    }

    private void report(Level level, String outcome) {
        String text = CODE + " group " + group + " has replayed " + String.join(", ", writes)
                + " with other code than first applied them. " + outcome + ". If a write has changed, deploy the"
                + " previous build before the next snapshot, and let it open a release. Otherwise take a snapshot"
                + " and restart";
        finding = new Finding(text, List.copyOf(writes));
        LOG.log(level, text);
    }

    /** Forgets the unchecked writes, because a snapshot has replaced their outcome. */
    void onRestored() {
        writes.clear();
    }

    /** Withdraws the report, because an operator has chosen the group's state. */
    void dismiss() {
        writes.clear();
        runs.clear();
        finding = null;
    }

    /**
     * Records an orderly stop in the {@link ReplicaBuilds}. Call after the applier has ended.
     *
     * @param nanosLeft the time that the digest may take
     */
    public void onStop(long applied, long snapshotIndex, long nanosLeft) {
        boolean replays = builds.build() != 0 && !builds.isReleased() && lastCommand > snapshotIndex;
        Long state = replays && digests.lastCostNanos() < nanosLeft ? digests.digest() : null;
        builds.stop(applied, state == null ? null : new ReplicaBuilds.Hashes(results, state));
    }
}
