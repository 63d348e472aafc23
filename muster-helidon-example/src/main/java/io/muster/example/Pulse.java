package io.muster.example;

import io.muster.cdi.ClusterSingleton;
import io.muster.service.schedule.SingletonContext;
import io.muster.service.schedule.SingletonTask;
import jakarta.inject.Inject;
import java.time.Duration;

/** A singleton that sends a beat to the {@link Sink} ten times a second. */
@ClusterSingleton(name = "pulse")
public class Pulse implements SingletonTask {
    private static final Duration PERIOD = Duration.ofMillis(100);

    private final Sink sink;

    /** Creates the singleton with the injected sink. */
    @Inject
    public Pulse(Sink sink) {
        this.sink = sink;
    }

    @Override
    public void run(SingletonContext context) {
        int answer = send("start", context, 0);
        try {
            for (long beat = 1; answer != Sink.STALE && !context.cancelled(); beat++) {
                answer = send("beat", context, beat);
                context.sleep(PERIOD);
            }
        } catch (InterruptedException leaseLost) {
            Thread.currentThread().interrupt();
        }
        // A refused token means that another node has taken over. An answer lost with the lease may have said so.
        if (answer != Sink.STALE
                && !(answer == Sink.NO_ANSWER && Thread.currentThread().isInterrupted())) {
            send("stop", context, 0);
        }
    }

    private int send(String kind, SingletonContext context, long value) {
        return sink.send(Sink.Effect.of(kind, context.name(), context.token(), value));
    }
}
