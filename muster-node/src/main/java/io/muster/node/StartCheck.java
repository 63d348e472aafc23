package io.muster.node;

import io.muster.ClusterStatus;
import io.muster.DeploymentRejectedException;
import io.muster.node.threads.NodeEnvironment;
import io.muster.spi.RunningNode;
import java.time.Duration;
import java.util.Collection;
import java.util.List;

/**
 * Fails the start of a node if the application lacks a stored bean or write, has moved a field to another bean, or has
 * renamed something without {@code @Formerly}.
 *
 * <p>Recovery runs on the applier, and a large state takes long. The start therefore waits only briefly; a later
 * finding halts the node with the same message.
 */
final class StartCheck {
    /** Phrases in a recovery failure's message that show that the application does not match its stored data. */
    private static final List<String> MISMATCHES =
            List.of("add @Formerly(", "which this build does not know", "it contains a bean ", " may have moved to ");

    private static final long WAIT_NANOS = Duration.ofSeconds(2).toNanos();
    private static final long POLL_NANOS = Duration.ofMillis(1).toNanos();

    private StartCheck() {}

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
            if (failure != null && MISMATCHES.stream().anyMatch(failure::contains)) {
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
