package io.muster.testing.sim;

import io.muster.MusterConfig;
import io.muster.MusterException;
import io.muster.spi.CommandHandler;
import io.muster.spi.RunningNode;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Starts an externally configured node on a simulated machine, as a container does for its application. The node has
 * its own configuration and state machines, and starts immediately instead of as a scheduled event.
 */
public final class SimHost {
    private SimHost() {}

    /**
     * Starts a real Muster node on a simulated machine that is down. Must not be called from an action that the
     * simulator's scheduler is running.
     *
     * @param groups the state machine of each Raft group, by group name
     * @param schema a hash that identifies the application's command types
     * @throws MusterException if the node refuses to start
     */
    public static RunningNode start(
            SimNode node, MusterConfig config, Map<String, CommandHandler> groups, long schema) {
        if (node.node() != null) {
            throw new IllegalStateException(node.name() + " is already running: a machine runs only one process");
        }
        node.world().found(groups.keySet());
        AtomicReference<@Nullable MusterException> refusal = new AtomicReference<>();
        SimRun incarnation = new SimRun(node, List.of());
        node.begin(incarnation, () -> {
            try {
                incarnation.boot(config, groups, schema);
            } catch (MusterException refused) {
                refusal.set(refused);
                throw refused;
            }
        });
        MusterException refused = refusal.get();
        if (refused != null) {
            throw refused;
        }
        RunningNode started = node.node();
        if (started == null) {
            throw new IllegalStateException(node.name() + " crashed during startup");
        }
        return started;
    }

    /**
     * Returns whether the calling thread is a task, that is, a thread that the simulator runs for a node.
     *
     * @return false on the test's thread and on any other thread that the simulator did not start
     * @throws SimCrash if the calling thread belongs to a simulated process that has ended
     */
    public static boolean onTask() {
        SimTask task = SimTask.current();
        if (task != null) {
            task.checkAlive();
        }
        return task != null;
    }
}
