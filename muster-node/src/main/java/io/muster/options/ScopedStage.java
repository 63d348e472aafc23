package io.muster.options;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A future whose callbacks run in the scope in which they were added, on whichever thread. Other futures that depend on
 * it, such as that of {@code allOf}, complete in the scope of the call that has returned it.
 */
public final class ScopedStage<T> extends CompletableFuture<T> {
    private static final Executor DIRECT = Runnable::run;

    private ScopedStage() {}

    /** Returns the stage of a call in a scope, or a copy that carries the scope's key. */
    public static <T> CompletableFuture<T> of(@Nullable OptionScope scope, CompletableFuture<T> stage) {
        return scope != null && scope.decidesKey() ? copy(scope, stage) : stage;
    }

    /** Returns a copy that completes in a scope, or in none for null. Its cancellation also cancels the source. */
    @SuppressWarnings("FutureReturnValueIgnored") // the copy has the outcome
    static <T> CompletableFuture<T> copy(@Nullable OptionScope scope, CompletableFuture<T> source) {
        CompletableFuture<T> copy = incomplete(scope);
        source.whenComplete((value, failure) -> OptionScope.call(
                scope, () -> failure == null ? copy.complete(value) : copy.completeExceptionally(failure)));
        copy.whenComplete((_, _) -> {
            if (copy.isCancelled()) {
                source.cancel(false);
            }
        });
        return copy;
    }

    private static <U> CompletableFuture<U> incomplete(@Nullable OptionScope scope) {
        return scope != null && scope.decidesKey() ? new ScopedStage<>() : new CompletableFuture<>();
    }

    /** Returns an executor that runs each task in the scope of the calling thread. */
    private static Executor here(Executor executor) {
        OptionScope scope = OptionScope.current();
        return task -> executor.execute(() -> OptionScope.call(scope, () -> {
            task.run();
            return true;
        }));
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        return incomplete(OptionScope.current());
    }

    @Override
    public Executor defaultExecutor() {
        return here(super.defaultExecutor());
    }

    @Override
    public <U> CompletableFuture<U> thenApply(Function<? super T, ? extends U> fn) {
        return thenApplyAsync(fn, DIRECT);
    }

    @Override
    public <U> CompletableFuture<U> thenApplyAsync(Function<? super T, ? extends U> fn, Executor on) {
        return super.thenApplyAsync(fn, here(on));
    }

    @Override
    public CompletableFuture<Void> thenAccept(Consumer<? super T> fn) {
        return thenAcceptAsync(fn, DIRECT);
    }

    @Override
    public CompletableFuture<Void> thenAcceptAsync(Consumer<? super T> fn, Executor on) {
        return super.thenAcceptAsync(fn, here(on));
    }

    @Override
    public CompletableFuture<Void> thenRun(Runnable fn) {
        return thenRunAsync(fn, DIRECT);
    }

    @Override
    public CompletableFuture<Void> thenRunAsync(Runnable fn, Executor on) {
        return super.thenRunAsync(fn, here(on));
    }

    @Override
    public <U> CompletableFuture<U> thenCompose(Function<? super T, ? extends CompletionStage<U>> fn) {
        return thenComposeAsync(fn, DIRECT);
    }

    @Override
    public <U> CompletableFuture<U> thenComposeAsync(
            Function<? super T, ? extends CompletionStage<U>> fn, Executor on) {
        return super.thenComposeAsync(fn, here(on));
    }

    @Override
    public <U> CompletableFuture<U> handle(BiFunction<? super T, Throwable, ? extends U> fn) {
        return handleAsync(fn, DIRECT);
    }

    @Override
    public <U> CompletableFuture<U> handleAsync(BiFunction<? super T, Throwable, ? extends U> fn, Executor on) {
        return super.handleAsync(fn, here(on));
    }

    @Override
    public CompletableFuture<T> whenComplete(BiConsumer<? super T, ? super Throwable> fn) {
        return whenCompleteAsync(fn, DIRECT);
    }

    @Override
    public CompletableFuture<T> whenCompleteAsync(BiConsumer<? super T, ? super Throwable> fn, Executor on) {
        return super.whenCompleteAsync(fn, here(on));
    }

    @Override
    public CompletableFuture<T> exceptionally(Function<Throwable, ? extends T> fn) {
        return exceptionallyAsync(fn, DIRECT);
    }

    @Override
    public CompletableFuture<T> exceptionallyAsync(Function<Throwable, ? extends T> fn, Executor on) {
        return super.exceptionallyAsync(fn, here(on));
    }

    @Override
    public CompletableFuture<T> exceptionallyCompose(Function<Throwable, ? extends CompletionStage<T>> fn) {
        return exceptionallyComposeAsync(fn, DIRECT);
    }

    @Override
    public CompletableFuture<T> exceptionallyComposeAsync(
            Function<Throwable, ? extends CompletionStage<T>> fn, Executor on) {
        return super.exceptionallyComposeAsync(fn, here(on));
    }

    @Override
    public <U, V> CompletableFuture<V> thenCombine(
            CompletionStage<? extends U> other, BiFunction<? super T, ? super U, ? extends V> fn) {
        return thenCombineAsync(other, fn, DIRECT);
    }

    @Override
    public <U, V> CompletableFuture<V> thenCombineAsync(
            CompletionStage<? extends U> other, BiFunction<? super T, ? super U, ? extends V> fn, Executor on) {
        return super.thenCombineAsync(other, fn, here(on));
    }

    @Override
    public <U> CompletableFuture<Void> thenAcceptBoth(
            CompletionStage<? extends U> other, BiConsumer<? super T, ? super U> fn) {
        return thenAcceptBothAsync(other, fn, DIRECT);
    }

    @Override
    public <U> CompletableFuture<Void> thenAcceptBothAsync(
            CompletionStage<? extends U> other, BiConsumer<? super T, ? super U> fn, Executor on) {
        return super.thenAcceptBothAsync(other, fn, here(on));
    }

    @Override
    public CompletableFuture<Void> runAfterBoth(CompletionStage<?> other, Runnable fn) {
        return runAfterBothAsync(other, fn, DIRECT);
    }

    @Override
    public CompletableFuture<Void> runAfterBothAsync(CompletionStage<?> other, Runnable fn, Executor on) {
        return super.runAfterBothAsync(other, fn, here(on));
    }

    @Override
    public <U> CompletableFuture<U> applyToEither(CompletionStage<? extends T> other, Function<? super T, U> fn) {
        return applyToEitherAsync(other, fn, DIRECT);
    }

    @Override
    public <U> CompletableFuture<U> applyToEitherAsync(
            CompletionStage<? extends T> other, Function<? super T, U> fn, Executor on) {
        return super.applyToEitherAsync(other, fn, here(on));
    }

    @Override
    public CompletableFuture<Void> acceptEither(CompletionStage<? extends T> other, Consumer<? super T> fn) {
        return acceptEitherAsync(other, fn, DIRECT);
    }

    @Override
    public CompletableFuture<Void> acceptEitherAsync(
            CompletionStage<? extends T> other, Consumer<? super T> fn, Executor on) {
        return super.acceptEitherAsync(other, fn, here(on));
    }

    @Override
    public CompletableFuture<Void> runAfterEither(CompletionStage<?> other, Runnable fn) {
        return runAfterEitherAsync(other, fn, DIRECT);
    }

    @Override
    public CompletableFuture<Void> runAfterEitherAsync(CompletionStage<?> other, Runnable fn, Executor on) {
        return super.runAfterEitherAsync(other, fn, here(on));
    }
}
