package io.muster.spi;

import io.muster.Host;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** A {@link Repeater} whose one thread waits between the steps. */
final class ThreadRepeater implements Repeater {
    private final Host host;
    private final Executor threads;
    private volatile CompletableFuture<Boolean> signal = new CompletableFuture<>();

    ThreadRepeater(Host host, Executor threads) {
        this.host = host;
        this.threads = threads;
    }

    @Override
    public void start(Supplier<Optional<Duration>> step) {
        threads.execute(() -> {
            for (Optional<Duration> pause = step.get(); pause.isPresent(); pause = step.get()) {
                await(pause.get());
            }
        });
    }

    private void await(Duration pause) {
        try {
            host.await(signal, pause);
            signal = new CompletableFuture<>();
        } catch (TimeoutException | InterruptedException | ExecutionException e) {
            // The next step is due. An interrupt that a step has left behind must not end the repetition.
        }
    }

    @Override
    public void wake() {
        signal.complete(true);
    }
}
