package io.muster.node.catalog;

import io.muster.Consistency;
import io.muster.duty.ConfinedTo;
import io.muster.node.components.NodeComponents;
import io.muster.node.threads.SystemThreads;
import io.muster.read.ReadOptions;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A linearizable read of the catalog, after which this node's copy is as new as it was anywhere at the start. */
@ConfinedTo("loop")
final class CatalogRead {
    private final NodeComponents parts;
    private @Nullable CompletableFuture<Boolean> read;

    CatalogRead(NodeComponents parts) {
        this.parts = parts;
    }

    /** Starts a read unless one is under way, and returns whether one has just succeeded. */
    boolean poll() {
        CompletableFuture<Boolean> open = read;
        if (open == null) {
            ReadOptions options = ReadOptions.of(
                    Consistency.LINEARIZABLE, parts.config().timing().electionTimeout());
            read = SystemThreads.asSystem(
                    () -> parts.table().catalogGroup().handle().readAsync(options, () -> true));
            return false;
        }
        if (!open.isDone()) {
            return false;
        }
        read = null;
        return !open.isCompletedExceptionally();
    }

    /** Forgets a read that is under way, because it would be old by the next {@link #poll}. */
    void reset() {
        read = null;
    }
}
