package io.muster.service.internal;

import io.muster.Host;
import io.muster.question.Asked;
import io.muster.question.Replies;
import io.muster.question.Reply;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Waits for futures through a {@link Host}. */
public final class Waits {
    /** Longer waits are shortened to this, so that deadlines in nanoseconds do not overflow. */
    private static final Duration LONGEST = Duration.ofDays(36_500);

    private Waits() {}

    /** Returns the monotonic time at which a wait that starts now ends. */
    public static long deadline(Host host, Duration limit) {
        return host.nanoTime() + bounded(limit).toNanos();
    }

    /** Returns the time until a deadline, which is negative afterwards. */
    public static Duration left(Host host, long deadline) {
        return Duration.ofNanos(deadline - host.nanoTime());
    }

    /** Returns the shorter duration. */
    public static Duration min(Duration one, Duration other) {
        return one.compareTo(other) <= 0 ? one : other;
    }

    /** Returns the longer duration. */
    public static Duration max(Duration one, Duration other) {
        return one.compareTo(other) >= 0 ? one : other;
    }

    private static Duration bounded(Duration limit) {
        return max(Duration.ZERO, min(limit, LONGEST));
    }

    /** Returns whether a future completes, in any way, within the limit. */
    public static boolean done(Host host, CompletableFuture<?> future, Duration limit) throws InterruptedException {
        return future.isDone() ? await(host, future, limit) : Blocking.during(() -> await(host, future, limit));
    }

    private static boolean await(Host host, CompletableFuture<?> future, Duration limit) throws InterruptedException {
        try {
            host.await(future, bounded(limit));
            return true;
        } catch (ExecutionException e) {
            return true;
        } catch (TimeoutException e) {
            return false;
        }
    }

    /** Like {@link #done}, but an interrupt does not end the wait and stays set. For clean-up code. */
    public static boolean doneUninterruptibly(Host host, CompletableFuture<?> future, Duration limit) {
        long deadline = deadline(host, limit);
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    return done(host, future, left(host, deadline));
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Waits for a member's reply, as {@link #doneUninterruptibly} does. */
    public static <A> Reply<A> reply(Host host, Asked<A> asked, Duration limit) {
        doneUninterruptibly(host, asked.response(), limit);
        return asked.now();
    }

    /** Like {@link #reply}, for several members, which share the limit. */
    public static <A> Replies<A> replies(Host host, SequencedMap<String, Asked<A>> asked, Duration limit) {
        long deadline = deadline(host, limit);
        SequencedMap<String, Reply<A>> replies = new LinkedHashMap<>();
        asked.forEach((member, each) -> replies.put(member, reply(host, each, left(host, deadline))));
        return new Replies<>(replies);
    }

    /** Returns the result of a completed future, or throws its unchecked failure. */
    public static <T extends @Nullable Object> T result(CompletableFuture<T> completed) {
        try {
            return completed.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }
}
