package io.muster.node;

import io.muster.ClusterStatus;
import io.muster.DeploymentRejectedException;
import io.muster.node.env.NodeEnvironment;
import io.muster.spi.RunningNode;
import java.time.Duration;
import java.util.Collection;
import java.util.List;

/**
 * Fails the start of a node if the application has renamed a stored field or method without {@code @Formerly}.
 *
 * <p>Recovery runs on the applier, and a large state takes long. The start therefore waits only briefly; a later
 * finding halts the node with the same message.
 */
final class RecoveryCheck {
    /**
     * The advice that the decoder puts in its error message when stored data names a field or method that may have been
     * renamed. Startup looks for this text to recognize such a recovery failure.
     */
    private static final String RENAME_REMEDY = "add @Formerly(";

    private static final long WAIT_NANOS = Duration.ofSeconds(2).toNanos();
    private static final long POLL_NANOS = Duration.ofMillis(1).toNanos();

    private RecoveryCheck() {}

    /**
     * Waits briefly for the groups to recover their state. Closes the node and throws if recovery failed because the
     * application renamed a stored field or method without {@code @Formerly}.
     */
    static void await(RunningNode node, Collection<String> groups, NodeEnvironment environment) {
        long deadline = environment.nanoTime() + WAIT_NANOS;
        for (String group : groups) {
            ClusterStatus status = node.glance(group);
            while (status.failure() == null
                    && isRecovering(status)
                    && environment.nanoTime() - deadline < 0
                    && !Thread.currentThread().isInterrupted()) {
                environment.park(node, POLL_NANOS);
                status = node.glance(group);
            }
            String failure = status.failure();
            if (failure != null && failure.contains(RENAME_REMEDY)) {
                node.close();
                throw new DeploymentRejectedException(List.of(failure));
            }
        }
    }

    private static boolean isRecovering(ClusterStatus status) {
        // The only member commits its whole log without waiting for a peer. A new log holds no commands.
        boolean alone = status.members().size() == 1 && status.lastIndex() > 2;
        long known = alone ? status.lastIndex() : Math.max(status.commitIndex(), status.snapshotIndex());
        return known > 1 && status.appliedIndex() < known;
    }
}
