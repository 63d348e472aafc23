package io.muster.testing.host;

import io.muster.MusterConfig;
import io.muster.spi.CommandHandler;
import io.muster.spi.RunningNode;
import io.muster.testing.sim.SimCrash;
import io.muster.testing.sim.SimDisk;
import io.muster.testing.sim.SimHost;
import io.muster.testing.sim.SimNode;
import io.muster.testing.sim.SimWorld;
import jakarta.enterprise.inject.spi.Extension;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A simulated machine and its application, which starts and stops with the simulated process. */
public final class Machine {
    private final SimNode node;
    private final SimWorld world;
    private final ClusterMonitor monitor;
    private final Beans beans;
    private final Map<String, String> keys;
    private @Nullable Application application;
    private final Set<String> failures = new LinkedHashSet<>();
    private @Nullable WatchedNode watched;
    private Map<String, CommandHandler> unwatched = Map.of();
    private int starts;

    /**
     * Creates a machine that is not running yet.
     *
     * @param index the index of the simulated node
     * @param keys configuration keys in addition to those that the simulator sets
     */
    public Machine(SimWorld world, int index, ClusterMonitor monitor, Beans beans, Map<String, String> keys) {
        this.world = world;
        this.node = world.node(index);
        this.monitor = monitor;
        this.beans = beans;
        this.keys = MachineKeys.of(world, node, keys);
    }

    /** Returns the simulated node, which outlasts restarts of the application. */
    public SimNode node() {
        return node;
    }

    /** Starts the application from the data on the simulated disk, with further CDI extensions. */
    public void boot(Extension... extensions) {
        if (application != null) {
            throw new IllegalStateException(node.name() + " is already running");
        }
        starts++;
        application = Application.boot(this, beans, keys, extensions);
    }

    /** Returns a bean reference that is valid until the application stops. */
    public <T> T bean(Class<T> type) {
        Application running = application;
        if (running == null) {
            throw new IllegalStateException(node.name() + " is not running: restart it before requesting its beans");
        }
        return running.bean(type);
    }

    /**
     * Simulates a power failure of this machine. The simulation's random seed decides whether each unsynced disk write
     * is kept, lost or partly written.
     */
    public void crash() {
        node.crash(SimDisk.Loss.RANDOM);
        WatchedNode victim = watched;
        if (victim != null) {
            victim.crashed();
        }
        close();
    }

    /** Stops the application gracefully, or discards it after a crash. */
    public void close() {
        Application ended = application;
        if (ended != null) {
            failures.addAll(ended.failures());
            application = null;
            try {
                ended.close();
            } catch (SimCrash crashed) {
                // The application of a crashed node has tried to wait during its shutdown.
            } catch (RuntimeException e) {
                // A container wraps what an observer of the shutdown throws.
                if (!(e.getCause() instanceof SimCrash)) {
                    throw e;
                }
            }
        }
    }

    /** Starts the node. The application's container calls this method through {@link SimNodeFactory}. */
    RunningNode start(MusterConfig config, Map<String, CommandHandler> groups, long schema) {
        unwatched = Map.copyOf(groups);
        String incarnation = starts == 1 ? node.name() : node.name() + " (start " + starts + ")";
        Map<String, WatchedHandler> replicas = new LinkedHashMap<>();
        Map<String, CommandHandler> handlers = new LinkedHashMap<>();
        groups.forEach((name, handler) -> {
            WatchedHandler one = new WatchedHandler(handler, incarnation, monitor.group(name), world.scheduler());
            replicas.put(name, one);
            handlers.put(name, one);
        });
        RunningNode started = SimHost.start(node, config, handlers, schema);
        WatchedNode shown = new WatchedNode(node, started, replicas, monitor);
        watched = shown;
        return shown;
    }

    /** Returns the handlers of the groups as the application last started them. */
    Map<String, CommandHandler> handlers() {
        return unwatched;
    }

    /** Returns the mistakes that the checks have observed in any start of the application. */
    public Set<String> failures() {
        if (application != null) {
            failures.addAll(application.failures());
        }
        return failures;
    }
}
