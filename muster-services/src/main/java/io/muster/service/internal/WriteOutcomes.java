package io.muster.service.internal;

import io.muster.MusterException;
import io.muster.Outcome;
import io.muster.options.OptionScope;
import io.muster.options.RequestWrites;
import io.muster.scope.ReplayScope;
import io.muster.scope.ThreadScope;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Records the outcomes of the services' writes in the caller's request, whose answer depends on them. */
public final class WriteOutcomes {
    /** Set during a call whose commands are not writes of their own. */
    private static final ThreadScope<Boolean> INSIDE = new ThreadScope<>();

    private WriteOutcomes() {}

    /** Runs a call as one write of the request. */
    @SuppressWarnings("FutureReturnValueIgnored") // the caller gets the stage itself
    public static <T extends @Nullable Object, X extends Throwable> T record(OptionScope.Call<T, X> call) throws X {
        if (INSIDE.current() != null || ReplayScope.current() != null) {
            return call.run();
        }
        Consumer<Outcome> write = RequestWrites.track(OptionScope.current());
        write.accept(Outcome.UNKNOWN);
        try {
            T result = ignore(call);
            if (result instanceof CompletionStage<?> stage) {
                stage.whenComplete((_, failure) -> write.accept(of(failure)));
            } else {
                write.accept(Outcome.APPLIED);
            }
            return result;
        } catch (Throwable e) {
            write.accept(of(e));
            throw e;
        }
    }

    /** Like {@link #record}, for a call without a result. */
    public static void run(Runnable call) {
        var _ = record(() -> {
            call.run();
            return true;
        });
    }

    /** Runs a call that does not count as a write of the request. */
    public static <T extends @Nullable Object, X extends Throwable> T ignore(OptionScope.Call<T, X> call) throws X {
        return INSIDE.where(true).<T, X>call(call::run);
    }

    /** Any other exception may be the result of an entity's method, so it counts as applied. */
    static Outcome of(@Nullable Throwable thrown) {
        Throwable failure = thrown instanceof CompletionException ? thrown.getCause() : thrown;
        if (failure instanceof MusterException known) {
            return known.outcome();
        }
        return failure instanceof TimeoutException || failure instanceof InterruptedException
                ? Outcome.UNKNOWN
                : Outcome.APPLIED;
    }
}
