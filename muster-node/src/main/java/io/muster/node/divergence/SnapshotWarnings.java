package io.muster.node.divergence;

import io.muster.codec.StateFindings;
import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codes.NodeCodes;
import io.muster.node.telemetry.NodeLogger;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Reports that the snapshots of one group fail, or would change the behaviour of its state. The text is shown without
 * authentication, so it quotes no value. Thread-safe.
 */
public final class SnapshotWarnings {
    private static final Logger LOG = System.getLogger(NodeLogger.NAME);

    private final String group;

    // The findings of the last inspection and of the last snapshot. An inspection sees the current state, but only a
    // limited number of values per field. A snapshot sees all values, but of an earlier state.
    private List<String> inspectedFailures = List.of();
    private List<String> inspectedChanges = List.of();
    private @Nullable String snapshotFailure;
    private List<String> snapshotChanges = List.of();

    private volatile @Nullable String warning;

    SnapshotWarnings(String group) {
        this.group = group;
    }

    synchronized void onInspection(StateFindings findings) {
        inspectedFailures = findings.failures();
        inspectedChanges = findings.changes();
        update();
    }

    /** Records what was found while the state was captured for a snapshot. */
    public synchronized void onCapture(StateFindings findings) {
        snapshotChanges = findings.changes();
        update();
    }

    /** Records the end of a snapshot; {@code failure} is null if it was stored. */
    public synchronized void onSnapshot(@Nullable Exception failure) {
        snapshotFailure = failure == null
                ? null
                : failure instanceof NotEncodableException known
                        ? StateFindings.describe(known)
                        : "the last one failed with " + failure.getClass().getName() + "; see " + NodeCodes.NO_SNAPSHOT
                                + " in the log";
        update();
    }

    private void update() {
        TreeSet<String> failures = new TreeSet<>(inspectedFailures);
        if (snapshotFailure != null) {
            failures.add(snapshotFailure);
        }
        TreeSet<String> changes = new TreeSet<>(inspectedChanges);
        changes.addAll(snapshotChanges);
        List<String> parts = new ArrayList<>();
        if (!failures.isEmpty()) {
            parts.add(NodeCodes.SNAPSHOTS_FAIL + " group " + group
                    + " cannot take snapshots or backups, so its log keeps growing: " + String.join("; ", failures));
        }
        if (!changes.isEmpty()) {
            parts.add(NodeCodes.RESTORE_WOULD_DIFFER + " group " + group
                    + " would behave differently after a restore from a snapshot: " + String.join("; ", changes));
        }
        String next = parts.isEmpty() ? null : String.join("; ", parts);
        if (next != null && !Objects.equals(next, warning)) {
            LOG.log(Level.WARNING, next);
        }
        warning = next;
    }

    /** Returns the warning for the status, or null. */
    public @Nullable String warning() {
        return warning;
    }
}
