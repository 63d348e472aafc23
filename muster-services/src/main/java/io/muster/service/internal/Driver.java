package io.muster.service.internal;

import io.muster.ClusterStatus;
import io.muster.Host;
import io.muster.MusterException;
import io.muster.NotReadyException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * A thread that repeatedly compares a service's state with what runs on this node. It looks at least once a second, so
 * a lost notice delays work but never strands it.
 */
public final class Driver {
    /** The logger of all services. */
    public static final Logger LOG = System.getLogger("io.muster.service");

    /** The longest time between two steps. */
    public static final Duration IDLE = Duration.ofSeconds(1);

    private static final Duration AFTER_REFUSAL = Duration.ofMillis(200);

    private final Host host;
    private final String name;
    private final Wakeup wakeup;
    private volatile boolean stopped;

    /** Creates a driver whose thread has the given name. */
    public Driver(Host host, String name) {
        this.host = host;
        this.name = name;
        this.wakeup = new Wakeup(host);
    }

    /** Starts the thread. A step returns the time until the next one, and is repeated after an exception. */
    public void start(Supplier<Duration> step) {
        host.start(name, () -> {
            try {
                while (!stopped) {
                    wakeup.await(Waits.min(attempt(step), IDLE));
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    private Duration attempt(Supplier<Duration> step) {
        try {
            return step.get();
        } catch (MusterException e) {
            LOG.log(Level.DEBUG, () -> name + " tries again after " + e.getMessage());
            // The application closed the node without closing its services.
            stopped |= e instanceof NotReadyException node && node.phase() == ClusterStatus.Phase.STOPPED;
            return AFTER_REFUSAL;
        } catch (RuntimeException e) {
            LOG.log(Level.WARNING, name + " failed and tries again", e);
            return IDLE;
        }
    }

    /** Runs the next step now. */
    public void wake() {
        wakeup.signal();
    }

    /** Ends the thread after its current step, without waiting. */
    public void stop() {
        stopped = true;
        wakeup.signal();
    }
}
