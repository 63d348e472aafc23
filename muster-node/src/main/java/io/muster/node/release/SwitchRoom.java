package io.muster.node.release;

import io.muster.codec.type.FieldKeeping;
import io.muster.node.state.ReleaseView;
import io.muster.release.Trial;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the heap has room for the encoded state, which the donor and the nodes of the target hold beside
 * their own state during a switch, and for the fields that the switch keeps.
 * Only the {@code ReleaseAgent} measures; any thread may read the verdict.
 */
final class SwitchRoom {
    /** A refusal costs a full collection, so it is not repeated at each step. */
    private static final long VALID_NANOS = Duration.ofSeconds(10).toNanos();

    private record Verdict(@Nullable Trial trial, long bytes, boolean fits, long at) {}

    private final ReleasedGroup group;
    private volatile Verdict verdict = new Verdict(null, 0, true, 0);

    SwitchRoom(ReleasedGroup group) {
        this.group = group;
    }

    /** Checks the switch to this standby's release. After its trial, a standby holds as much as a replica. */
    void update(ReleaseView view, FieldKeeping keeping) {
        Trial trial = view.trial();
        boolean underWay = view.ledger().pending() != null || view.ledger().preparation() != null;
        if (trial != null && !(underWay && hasChecked(trial))) {
            // Without a replica, this node is also the donor. During a switch, the heap holds the copy already.
            long copies = trial.pause().bytes() * (group.activePeers().isEmpty() ? 2 : 1);
            check(trial, underWay ? 0 : copies + trial.kept().bytes(keeping));
        }
    }

    /** Checks the first switch, in which the donor also receives its own copy. */
    boolean admitsFirstSwitch() {
        return check(null, 2 * group.heap().stateBytes(group.name()));
    }

    private boolean check(@Nullable Trial trial, long bytes) {
        Verdict last = verdict;
        boolean same = trial == null ? !last.fits : trial.equals(last.trial) && bytes == last.bytes;
        if (!same || group.now() - last.at >= VALID_NANOS) {
            verdict = new Verdict(trial, bytes, group.heap().fitsAfterMeasuring(bytes), group.now());
        }
        return verdict.fits;
    }

    boolean hasChecked(Trial trial) {
        return trial.equals(verdict.trial);
    }

    /** Returns why the state of a trial cannot be switched, or null. */
    @Nullable
    String problemOf(Trial trial) {
        Verdict last = verdict;
        return last.fits || !trial.equals(last.trial)
                ? null
                : "the heap has no room for the " + Math.ceilDiv(last.bytes, 1 << 20) + " MiB that the switch needs."
                        + " Raise the heap of every member that holds state in a deployment of the previous build, or"
                        + " remove data";
    }
}
