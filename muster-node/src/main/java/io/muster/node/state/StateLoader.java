package io.muster.node.state;

import io.muster.ApplyHaltedException;
import io.muster.apply.ReplicatedState;
import io.muster.apply.UnreadableStateException;
import io.muster.apply.VoidDecision;
import io.muster.apply.entry.ApplyLimits;
import io.muster.raft.SnapshotMark;
import io.muster.release.LocalRelease;
import io.muster.snapshot.SnapshotDamagedException;
import io.muster.spi.CommandHandler;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Loads a group's state from a snapshot or from its initial value. The caller must hold the write lock to load. */
final class StateLoader {
    private final String group;
    private final CommandHandler handler;
    private final @Nullable LocalRelease release;
    private byte @Nullable [] initial;
    private LongFunction<@Nullable VoidDecision> decisions = _ -> null;

    StateLoader(String group, CommandHandler handler, @Nullable LocalRelease release) {
        this.release = release;
        this.group = group;
        this.handler = handler;
    }

    /**
     * Keeps a serialized copy of the application's current state in memory, so that {@link #loadInitial} can reset the
     * application to it.
     */
    void rememberInitial() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            handler.save(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        initial = out.toByteArray();
    }

    /**
     * Resets the application's state to the copy that {@link #rememberInitial} saved, and returns a replicated state
     * with no applied entries.
     */
    ReplicatedState loadInitial() throws IOException {
        if (initial == null) {
            throw new IllegalStateException("the state cannot be saved, so it cannot be reset");
        }
        handler.load(new ByteArrayInputStream(initial));
        return blank();
    }

    /** Returns a replicated state with no applied entries, and leaves the application's state as it is. */
    ReplicatedState blank() {
        return new ReplicatedState(group, handler, ApplyLimits.DEFAULT, release)
                .decidedBy(index -> decisions.apply(index));
    }

    /** Makes all states of this loader skip the writes that the given decisions void. */
    void decidedBy(LongFunction<@Nullable VoidDecision> known) {
        decisions = known;
    }

    /** Keeps the initial state for a rebuild before the first snapshot, if it can be saved. */
    void rememberInitialIfPossible() {
        try {
            if (initial == null && handler.unsavable() == null) {
                rememberInitial();
            }
        } catch (RuntimeException e) {
            // Continues without the initial state. The first snapshot reports the same failure.
            initial = null;
        }
    }

    /**
     * Reads the group's state from a snapshot. If this release cannot read the snapshot, for example because a newer
     * release wrote it, throws an {@link ApplyHaltedException}. The exception halts the node, just as an unknown
     * command in the log does.
     */
    ReplicatedState load(SnapshotMark mark, InputStream in) throws IOException {
        try {
            return blank().load(in);
        } catch (UnreadableStateException e) {
            if (e.getCause() instanceof SnapshotDamagedException damaged) {
                // Corruption is not a version problem.
                throw damaged;
            }
            String text = "this build cannot read the snapshot of group " + group + ": " + e.getMessage();
            ApplyHaltedException halted = new ApplyHaltedException(mark.last().index(), text, null);
            halted.initCause(e);
            throw halted;
        }
    }
}
