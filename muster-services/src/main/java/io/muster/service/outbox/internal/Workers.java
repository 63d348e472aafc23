package io.muster.service.outbox.internal;

import io.muster.Host;
import io.muster.MusterException;
import io.muster.service.internal.Driver;
import io.muster.service.internal.UserFailures;
import io.muster.service.internal.Waits;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs the relay for batches, each on one thread at a time. It has threads only while there is work. If its queue is
 * full, a batch stays in the table, where the scan for due rows finds it. This class is thread-safe.
 */
final class Workers {
    private static final int THREADS_MAX = 32;
    private static final int SUCCESSOR_THREADS = THREADS_MAX / 2;
    private static final int BATCHES_MAX = 10_000;
    private static final Duration FIRST_LOOK = Duration.ofMillis(20);

    /** The longest interval of polling for a watched batch. Beyond it, the scan for due rows is just as fast. */
    private static final Duration LOOK_MAX = Duration.ofSeconds(1);

    private final Host host;
    private final Predicate<String> relay;
    private final Driver watcher;
    private final Set<String> waiting = new LinkedHashSet<>();
    private final Set<String> successors = new LinkedHashSet<>();
    private final Set<String> running = new HashSet<>();
    private final Set<String> runningSuccessors = new HashSet<>();
    private final Map<String, Watch> watched = new LinkedHashMap<>();
    private final CompletableFuture<Boolean> drained = new CompletableFuture<>();
    private int threads;
    private boolean draining;

    private record Watch(long at, Duration interval) {}

    /** Creates the workers. {@code relay} relays one batch, and returns whether it has found rows. */
    Workers(Host host, Predicate<String> relay) {
        this.host = host;
        this.relay = relay;
        this.watcher = new Driver(host, "muster-outbox-watch");
    }

    void start() {
        watcher.start(this::look);
    }

    /**
     * Queues a batch for the relay. A batch that is being relayed is queued again, because that run may have read the
     * table before the commit.
     */
    void submit(String batch) {
        add(waiting, batch);
    }

    /**
     * Relays a batch whose predecessor has been delivered. Up to half of the threads take such batches first. Otherwise
     * each row of a target's backlog would queue behind the later ones, which can only be postponed.
     */
    void submitSuccessor(String batch) {
        add(successors, batch);
    }

    private void add(Set<String> queue, String batch) {
        synchronized (this) {
            if (draining || queue.size() >= BATCHES_MAX || !queue.add(batch) || threads == THREADS_MAX) {
                return;
            }
            threads++;
        }
        host.start("muster-outbox", this::work);
    }

    /** Returns whether at least as many batches are queued as there can be threads. */
    synchronized boolean busy() {
        return waiting.size() >= THREADS_MAX;
    }

    /** Polls for the rows of a batch at growing intervals, because the application may not report its commit. */
    void watch(String batch) {
        synchronized (this) {
            if (watched.size() >= BATCHES_MAX) {
                return;
            }
            watched.put(batch, new Watch(Waits.deadline(host, FIRST_LOOK), FIRST_LOOK));
        }
        watcher.wake();
    }

    synchronized void unwatch(String batch) {
        watched.remove(batch);
    }

    private Duration look() {
        List<String> due = new ArrayList<>();
        Duration next = Driver.IDLE;
        synchronized (this) {
            for (Map.Entry<String, Watch> entry : watched.entrySet()) {
                if (!Waits.left(host, entry.getValue().at()).isPositive()) {
                    due.add(entry.getKey());
                    Duration interval = entry.getValue().interval().multipliedBy(2);
                    entry.setValue(new Watch(Waits.deadline(host, interval), interval));
                }
                next = Waits.min(next, Waits.left(host, entry.getValue().at()));
            }
            watched.values().removeIf(watch -> watch.interval().compareTo(LOOK_MAX) > 0);
        }
        due.forEach(this::submit);
        return Waits.max(next, Duration.ofMillis(1));
    }

    private void work() {
        for (String batch = next(null); batch != null; batch = next(batch)) {
            try {
                if (relay.test(batch)) {
                    unwatch(batch);
                }
            } catch (Throwable e) {
                // The rows stay in the table, and the monitor reports a failure that lasts.
                UserFailures.log(e instanceof MusterException ? Level.DEBUG : Level.WARNING, "the outbox failed", e);
            }
        }
    }

    private synchronized @Nullable String next(@Nullable String finished) {
        running.remove(finished);
        runningSuccessors.remove(finished);
        boolean room = runningSuccessors.size() < SUCCESSOR_THREADS;
        for (Set<String> queue : room ? List.of(successors, waiting) : List.of(waiting, successors)) {
            for (String batch : queue) {
                if (running.add(batch)) {
                    waiting.remove(batch);
                    if (successors.remove(batch)) {
                        runningSuccessors.add(batch);
                    }
                    return batch;
                }
            }
        }
        if (--threads == 0 && draining) {
            drained.complete(true);
        }
        return null;
    }

    /** Refuses new batches, and waits up to {@code grace} for those that are queued or running. */
    void drain(Duration grace) {
        watcher.stop();
        synchronized (this) {
            draining = true;
            if (threads == 0) {
                return;
            }
        }
        Waits.doneUninterruptibly(host, drained, grace);
        synchronized (this) {
            waiting.clear();
            successors.clear();
        }
    }
}
