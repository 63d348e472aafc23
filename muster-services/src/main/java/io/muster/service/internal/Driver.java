package io.muster.service.internal;

import io.muster.ClusterStatus;
import io.muster.Host;
import io.muster.MusterException;
import io.muster.NotReadyException;
import io.muster.spi.Repeater;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Runs a service's background step repeatedly. A step compares the service's state with what runs on this node. It runs
 * at least once a second, so a lost notice delays work but never blocks it for good.
 *
 * <p>The steps run on a shared pool of platform threads, so that user code cannot starve them. They must not call user
 * code, except in a driver {@linkplain #forUserCode made for that}.
 */
public final class Driver {
    /** The logger of all services. */
    public static final Logger LOG = System.getLogger("io.muster.service");

    /** The longest time between two steps. */
    public static final Duration IDLE = Duration.ofSeconds(1);

    /** The pause before a call that the node has refused is repeated. */
    public static final Duration AFTER_REFUSAL = Duration.ofMillis(200);

    private final Host host;
    private final String name;
    private final Repeater repeater;
    private volatile boolean stopped;

    /** Creates a driver whose thread has the given name during a step. */
    public Driver(Host host, String name) {
        this(host, name, host.system().repeater(name));
    }

    private Driver(Host host, String name, Repeater repeater) {
        this.host = host;
        this.name = name;
        this.repeater = repeater;
    }

    /** Creates a driver with a platform thread of its own, which the waits of other drivers cannot delay. */
    public static Driver dedicated(Host host, String name) {
        return new Driver(host, name, Repeater.on(host, task -> host.system().start(name, task)));
    }

    /** Creates a driver on a virtual thread, whose steps may call user code. */
    public static Driver forUserCode(Host host, String name) {
        return new Driver(host, name, Repeater.on(host, task -> host.start(name, task)));
    }

    /** Starts the steps. A step returns the time until the next one, and is repeated after any failure. */
    public void start(Supplier<Duration> step) {
        repeater.start(() -> stopped ? Optional.empty() : Optional.of(Waits.min(attempt(step), IDLE)));
    }

    private Duration attempt(Supplier<Duration> step) {
        try {
            return step.get();
        } catch (MusterException e) {
            LOG.log(Level.DEBUG, () -> name + " tries again after " + e.getMessage());
            // Stops the driver if the application has closed the node without closing its services.
            stopped |= e instanceof NotReadyException node && node.phase() == ClusterStatus.Phase.STOPPED;
            return AFTER_REFUSAL;
        } catch (Throwable e) {
            if (!(e instanceof RuntimeException)) {
                host.system().rethrowIfFatal(e);
            }
            LOG.log(Level.WARNING, name + " failed and tries again", e);
            return IDLE;
        }
    }

    /** Runs the next step now. */
    public void wake() {
        repeater.wake();
    }

    /** Ends the driver after its current step, without waiting. */
    public void stop() {
        stopped = true;
        repeater.wake();
    }
}
