package io.muster.question;

import io.muster.Host;
import io.muster.RequestException;
import io.muster.RequestException.Reason;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * A question that was sent to one member. Thread-safe.
 *
 * @param response the future of the request itself. A thread that waits for it completes it, whereas a dependent future
 *     would need a second thread
 * @param <A> the type of the answer
 */
public record Asked<A>(String member, CompletableFuture<byte[]> response, Body<A> codec) {
    /** Returns whether the reply is final. */
    public boolean isDone() {
        return response.isDone();
    }

    /** Returns the reply so far, without waiting. An answer that this build cannot decode counts as silence. */
    public Reply<A> now() {
        if (!isDone()) {
            return silent(Reason.NO_RESPONSE, "did not answer");
        }
        if (response.isCompletedExceptionally() && response.exceptionNow() instanceof RequestException failure) {
            return failure.reason() == Reason.NOT_SERVED ? new Reply.NotServed<>(failure) : new Reply.Silent<>(failure);
        }
        try {
            return new Reply.Answered<>(codec.decode(response.join()));
        } catch (RuntimeException e) {
            return silent(Reason.HANDLER_FAILED, "gave no readable answer: " + e);
        }
    }

    private Reply<A> silent(Reason reason, String text) {
        return new Reply.Silent<>(new RequestException(reason, "node '" + member + "' " + text));
    }

    /** Waits for the reply. The member counts as silent once the limit has passed. */
    public Reply<A> await(Host host, Duration limit) throws InterruptedException {
        try {
            host.await(response, limit);
        } catch (ExecutionException | TimeoutException _) {
            // The state of the future tells both outcomes.
        }
        return now();
    }

    /** Passes the answer to {@code action} when it arrives. The action does not run if the member gives none. */
    public void onAnswer(Consumer<A> action) {
        var _ = response.thenAccept(bytes -> action.accept(codec.decode(bytes)));
    }

    /** Returns a future of the reply, for a caller that does not wait. The future never fails. */
    public CompletableFuture<Reply<A>> later() {
        return response.handle((_, _) -> now());
    }
}
