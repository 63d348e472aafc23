package io.muster.testing.host;

import io.muster.apply.ReleaseTracker;
import io.muster.apply.ReplicatedState;
import io.muster.apply.entry.ApplyLimits;
import io.muster.apply.handler.HandlerTraits;
import io.muster.codec.type.Losses;
import io.muster.node.call.LockedSection;
import io.muster.raft.Payload;
import io.muster.release.ApplicationCode;
import io.muster.release.ChunkBuffer;
import io.muster.release.LocalRelease;
import io.muster.release.Trial;
import io.muster.spi.CommandHandler;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of loading one group's snapshot as a deployment would.
 *
 * @param problem why the build cannot take the state, or null
 * @param unprotected whether the group can have releases, but had no active one
 */
public record SnapshotTrial(@Nullable String problem, boolean unprotected) {

    /** Loads a snapshot into a handler, and runs the migrations that are due. */
    public static SnapshotTrial run(String group, CommandHandler handler, List<Payload> snapshot) {
        ApplicationCode code = HandlerTraits.of(handler).code();
        // As on a node, a migration that calls a service fails at once.
        LockedSection section = LockedSection.enter();
        try {
            if (code == null) {
                load(new ReplicatedState(group, handler), snapshot);
                return new SnapshotTrial(null, false);
            }
            return adopt(group, handler, new LocalRelease(code, "", () -> 0), snapshot);
        } catch (IOException | RuntimeException e) {
            return new SnapshotTrial(describe(e), false);
        } finally {
            section.leave();
        }
    }

    private static SnapshotTrial adopt(
            String group, CommandHandler handler, LocalRelease release, List<Payload> snapshot) throws IOException {
        ReplicatedState state = new ReplicatedState(group, handler, ApplyLimits.DEFAULT, release);
        state.releases().standIn(ReleaseTracker.StandIn.ANY);
        load(state, snapshot);
        Trial trial = Objects.requireNonNull(state.releases().trial());
        boolean unprotected = state.releases().ledger().active() == 0;
        if (!trial.losses().isEmpty()) {

            return new SnapshotTrial(
                    Trial.LOSS
                            + String.join(", ", trial.losses())
                            + ". "
                            + Objects.requireNonNullElse(
                                    Losses.remedy(trial.losses()),
                                    "Keep it in the code, or name it in @Formerly or @Dropped"),
                    unprotected);
        }
        if (unprotected) {
            // Such a node has no trial. It loads the state as it is, which also refuses a deleted write.
            try {
                load(state.sibling(), snapshot);
            } catch (RuntimeException e) {
                return new SnapshotTrial(describe(e), true);
            }
        }
        return new SnapshotTrial(null, unprotected);
    }

    private static void load(ReplicatedState state, List<Payload> snapshot) throws IOException {
        state.load(ChunkBuffer.read(snapshot, () -> {}));
    }

    private static String describe(Exception failure) {
        return Objects.requireNonNullElse(failure.getMessage(), failure.toString())
                .replaceFirst("^section handler: ", "");
    }
}
