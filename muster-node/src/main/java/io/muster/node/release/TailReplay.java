package io.muster.node.release;

import io.muster.node.state.ReleaseTasks;
import io.muster.node.state.ReleaseView;
import io.muster.node.state.ReplayInput;
import io.muster.node.telemetry.NodeLogger;
import io.muster.raft.Payload;
import io.muster.release.Switch;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Builds the base of a switch by replaying this standby's log. This is needed when no node of the active release runs
 * and no snapshot covers its last writes. Except in development, this build must have changed none of those writes,
 * the replay must cross no switch, and it must contradict no recorded outcome.
 * Confined to the {@code ReleaseAgent}, except for {@link #obstacle}.
 */
final class TailReplay {
    private static final Logger LOG = System.getLogger(NodeLogger.NAME);
    private static final int NAMES_MAX = 5;
    private static final Duration WRITE_MAX = Duration.ofSeconds(5);

    private final ReleasedGroup group;
    private final ActiveOutline outline;
    private volatile long seal;
    private boolean known;
    private @Nullable PassedEntries tail;
    private @Nullable CompletableFuture<ReleaseTasks.Replayed> base;
    private String replayed = "";
    private volatile @Nullable String obstacle;
    private volatile @Nullable Running running;

    /** The index of the entry that the replay is running, and the time at which it began. */
    private record Running(long index, long since) {}

    TailReplay(ReleasedGroup group, ActiveOutline outline) {
        this.group = group;
        this.outline = outline;
    }

    /** Returns why this node cannot replay the writes, or null if it has not found a reason. */
    @Nullable
    String obstacle() {
        // Reports a hung write before the liveness probe ends this process. A standby cannot void it; only a replica
        // can.
        long limit = Math.min(
                WRITE_MAX.toNanos(), group.node().config().health().stuckAfter().toNanos() / 2);
        Running write = running;
        return obstacle == null && write != null && group.now() - write.since >= limit
                ? "its replay does not return from the write at index " + write.index
                : obstacle;
    }

    /** Returns whether a replay may still give a base. */
    boolean isUnderWay() {
        return seal != 0 && obstacle() == null;
    }

    /** Frees the entries and the base. */
    void clear() {
        seal = 0;
        tail = null;
        base = null;
        running = null;
        obstacle = null;
    }

    /** Continues to read and replay the log entries. Returns the base once it is complete, and null until then. */
    @Nullable
    List<Payload> step(ReleaseView view, Switch pending, long cut, Runnable wake) {
        if (seal != pending.seal()) {
            clear();
            seal = pending.seal();
            tail = new PassedEntries(group, view, pending);
        }
        try {
            boolean mayDiffer = obstacle == null || known != outline.isKnown(view);
            if (tail != null && tail.read(wake) && outline.isSettled(view) && mayDiffer) {
                known = outline.isKnown(view);
                begin(view, tail, cut, wake);
            }
        } catch (IllegalStateException e) {
            obstacle = e.getMessage();
            tail = null;
        }
        if (base == null || !base.isDone()) {
            return null;
        }
        if (base.isCompletedExceptionally()) {
            obstacle = "its replay has failed: " + base.exceptionNow().getMessage();
            return null;
        }
        ReleaseTasks.Replayed done = base.resultNow();
        if (done.base() == null) {
            obstacle = "its replay contradicts that release, with "
                    + some(done.findings().losses());
            return null;
        }
        if (!replayed.isEmpty()) {
            LOG.log(Level.INFO, "group " + group.name() + " has replayed " + replayed);
            replayed = "";
        }
        return done.base();
    }

    /** Joins the first few texts for a message. */
    private static String some(List<String> texts) {
        return String.join(", ", texts.subList(0, Math.min(texts.size(), NAMES_MAX)))
                + (texts.size() > NAMES_MAX ? " and more" : "");
    }

    private void begin(ReleaseView view, PassedEntries read, long cut, Runnable wake) {
        ReplayInput input = read.input(outline, view);
        List<String> changed = input.changed();
        String names = some(changed);
        if (!changed.isEmpty() && !group.isForDevelopment()) {
            // A later step may try again, because a member that starts later may know the outline of the active
            // release.
            obstacle = "this build may have changed " + names + " (" + outline.doubt(view) + ")";
            return;
        }
        long opened = view.ledger().opened();
        // Without a snapshot, nothing tells which of this build's migrations had run before the writes.
        boolean crosses = input.crossesSwitch(opened)
                || (!input.covers(opened) && group.state().release().code().migration() != null);
        if (crosses && !group.isForDevelopment()) {
            obstacle = "this build may have changed the outcome of the switch at index " + opened
                    + ", which no snapshot holds";
            return;
        }
        long count = read.writes().values().stream().mapToLong(Long::longValue).sum();
        replayed = count + " writes with the new code"
                + (changed.isEmpty()
                        ? ", which has changed none of them"
                        : ", because muster.preset is development. It may have changed " + names);
        obstacle = null;
        tail = null;
        base = group.tasks()
                .replay(
                        input,
                        cut,
                        crosses || !changed.isEmpty(),
                        found -> found.losses().isEmpty() || group.isForDevelopment(),
                        index -> running = index == 0 ? null : new Running(index, group.now()));
        var _ = base.whenComplete((_, _) -> wake.run());
    }
}
