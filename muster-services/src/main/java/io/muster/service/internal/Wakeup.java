package io.muster.service.internal;

import io.muster.Host;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** A signal for one waiting thread. A signal that comes before the wait is not lost. */
public final class Wakeup {
    private final Host host;
    private volatile CompletableFuture<Boolean> signal = new CompletableFuture<>();

    /** Creates an unset signal. */
    public Wakeup(Host host) {
        this.host = host;
    }

    /** Ends the current or the next wait. */
    public void signal() {
        signal.complete(true);
    }

    /** Waits until a signal comes or {@code limit} passes. The caller must then check its condition again. */
    public void await(Duration limit) throws InterruptedException {
        if (Waits.done(host, signal, limit)) {
            signal = new CompletableFuture<>();
        }
    }
}
