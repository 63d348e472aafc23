package io.muster.node.turns;

import io.muster.Consistency;
import io.muster.node.client.ReadRouter;
import io.muster.node.remote.StandbyReads;
import io.muster.node.state.GroupStateMachine;
import io.muster.node.state.NoLocalStateException;
import io.muster.read.ReadOptions;
import io.muster.release.PortableQuery;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends a replica's reads to another replica during its turn to write a snapshot. A read runs locally if the local
 * state is recent enough for it, if it depends on the caller's thread, or if it cannot be sent. Thread-safe.
 *
 * <p>During a dispute, all reads go to the replica that answers. Those that cannot be sent fail, as do those of a
 * replica that is not ready because it differs.
 *
 * @param bounded runs the reads that need a newer state during a turn
 * @param remote starts asynchronous reads
 * @param answering returns the replica that answers in place of this one, if it is reachable
 * @param standby serves the reads while this node is on standby; null if the group has no releases
 */
public record TurnReads(
        GroupStateMachine state,
        BoundedReads bounded,
        StandbyReads remote,
        Supplier<List<String>> answering,
        @Nullable StandbyReads standby)
        implements ReadRouter {
    @Override
    public boolean isRemote() {
        return state.turn().isAway() || state.defersTo() != 0 || isStandby();
    }

    private boolean isStandby() {
        return standby != null && standby.isRemote();
    }

    @Override
    public boolean isAlwaysRemote() {
        return false;
    }

    @Override
    public <T extends @Nullable Object> T read(
            ReadOptions options, long seen, Supplier<T> query, LongConsumer onIndex, Supplier<T> local) {
        try {
            if (state.defersTo() != 0 && !isStandby()) {
                return query instanceof PortableQuery<T> portable
                                && !portable.usesCallersThread()
                                && !state.standing().differs()
                        ? remote.readOn(answering, options, seen, portable, onIndex, local)
                        : local.get();
            }
            if (standby == null || (state.turn().isAway() && !isStandby())) {
                boolean recentEnough = options.level() == Consistency.LOCAL
                        || (options.level() == Consistency.SESSION && seen <= state.applied());
                return recentEnough ? local.get() : bounded.read(options, seen, query, onIndex, local);
            }
        } catch (NoLocalStateException e) {
            if (standby == null) {
                throw e;
            }
        }
        return standby.read(options, seen, query, onIndex, local);
    }

    @Override
    public <T extends @Nullable Object> void async(Supplier<T> read, CompletableFuture<T> result) {
        remote.async(read, result);
    }
}
