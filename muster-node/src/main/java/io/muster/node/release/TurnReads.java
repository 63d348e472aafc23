package io.muster.node.release;

import io.muster.Consistency;
import io.muster.node.client.ReadRouter;
import io.muster.node.state.NoLocalStateException;
import io.muster.node.state.SnapshotTurn;
import io.muster.read.ReadOptions;
import io.muster.release.PortableQuery;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends the reads of a replica to another one during its {@link SnapshotTurn}. A {@code LOCAL} read and a read that
 * cannot be sent stay here. Thread-safe.
 *
 * @param remote sends the reads during a turn
 * @param standby serves the reads while this node is on standby; null if the group has no releases
 */
record TurnReads(
        SnapshotTurn turn,
        TurnAgent agent,
        StandbyReads remote,
        @Nullable StandbyReads standby) implements ReadRouter {
    @Override
    public boolean isRemote() {
        return turn.isAway() || isStandby();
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
            if (standby == null || (turn.isAway() && !isStandby())) {
                return options.level() != Consistency.LOCAL && query instanceof PortableQuery<T> portable
                        ? remote.readOn(agent.readers(), options, seen, portable, onIndex, local)
                        : local.get();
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
