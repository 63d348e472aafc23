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
     * Starts a production node on a stopped machine. Must not be called from a scheduler event.
     *
     * @param groups the handler of each group, by name
     * @param schema the fingerprint of all command types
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
     * Returns whether the calling thread is a task of a simulated node.
     *
     * @return false on the test's thread and on foreign threads
     * @throws SimCrash if it is a task whose process has ended
     */
    public static boolean onTask() {
        SimTask task = SimTask.current();
        if (task != null) {
            task.checkAlive();
        }
        return task != null;
    }
}
