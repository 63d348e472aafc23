package io.muster.service.sharding.internal;

import io.muster.Host;
import io.muster.service.internal.Waits;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the activities and entity calls that run under one leadership of a shard, so that an optional hand-over
 * interrupts none. This class is thread-safe.
 */
public final class RunningCode {
    private final Host host;

    /** The threads that run user code, with the monotonic time at which each began, oldest first. */
    private final LinkedHashMap<Thread, Long> running = new LinkedHashMap<>();

    private @Nullable Pause pause;

    /** A period in which no user code begins. {@code end} completes with true if code may begin again. */
    private record Pause(CompletableFuture<Boolean> idle, CompletableFuture<Boolean> end) {}

    RunningCode(Host host) {
        this.host = host;
    }

    /**
     * Reports that this thread begins user code. During a pause it waits.
     *
     * @throws InterruptedException if the shard is being handed over; the code must not run
     */
    public void enter() throws InterruptedException {
        for (Pause now = tryEnter(); now != null; now = tryEnter()) {
            if (Waits.done(host, now.end, Duration.ofMinutes(1)) && !Waits.result(now.end)) {
                throw new InterruptedException("the shard is being handed over");
            }
        }
    }

    private synchronized @Nullable Pause tryEnter() {
        if (pause == null) {
            running.put(Thread.currentThread(), host.nanoTime());
        }
        return pause;
    }

    /**
     * Reports that this thread has recorded the outcome of its user code, or has none to record. A call without a
     * preceding {@code enter} does nothing.
     */
    public void leave() {
        forget(Thread.currentThread());
    }

    synchronized void forget(Thread thread) {
        running.remove(thread);
        if (pause != null && running.isEmpty()) {
            pause.idle.complete(true);
        }
    }

    /** Returns whether some code has been running for longer than {@code time}. */
    synchronized boolean hasRunFor(Duration time) {
        Map.Entry<Thread, Long> oldest = running.firstEntry();
        return oldest != null
                && Duration.ofNanos(host.nanoTime() - oldest.getValue()).compareTo(time) > 0;
    }

    /**
     * Blocks new code, and waits up to {@code limit} until none runs. On success, it returns true, and no code ever
     * begins again. Otherwise it lets the blocked code begin, and returns false.
     */
    boolean closeWhenIdle(Duration limit) {
        Pause mine = new Pause(new CompletableFuture<>(), new CompletableFuture<>());
        synchronized (this) {
            if (pause != null) {
                return false;
            }
            pause = mine;
            if (running.isEmpty()) {
                mine.idle.complete(true);
            }
        }
        boolean closed = Waits.doneUninterruptibly(host, mine.idle, limit);
        synchronized (this) {
            pause = closed ? mine : null;
        }
        mine.end.complete(!closed);
        return closed;
    }
}
