package io.muster.cdi.options;

import io.muster.platform.DeferredTypes;
import java.lang.reflect.Method;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the unused key of a block with the work that the block returns. The key follows the subscription to a {@code
 * Uni}, and the completion of a replicated bean's read. Work that goes on anywhere else is refused.
 */
public final class DeferredWork {
    private DeferredWork() {}

    /**
     * Returns the result of a block, or a {@code Uni} that runs it with the block's key.
     *
     * @throws IllegalStateException if a write of the returned work would not get the key
     */
    public static @Nullable Object covered(OptionScope scope, @Nullable Object result) {
        KeyClaim claim = scope.claim();
        if (claim == null
                || scope.inner()
                || claim.isReached()
                || result == null
                || !DeferredTypes.isDeferred(result.getClass())) {
            return result;
        }
        Class<?> uni = DeferredTypes.asUni(result.getClass());
        if (uni != null) {
            return withKey(scope, claim, uni, result);
        }
        Future<?> work = result instanceof CompletionStage<?> stage
                ? stage.toCompletableFuture()
                : result instanceof Future<?> future ? future : null;
        if (work instanceof CompletableFuture<?> future ? claim.watch(future) : work != null && work.isDone()) {
            return result;
        }
        if (work != null) {
            // This keeps a last step that has not begun from writing without the key.
            work.cancel(false);
        }
        throw claim.dropped();
    }

    /** Uses reflection, because Mutiny is optional. */
    private static Object withKey(OptionScope scope, KeyClaim claim, Class<?> uni, Object work) {
        try {
            Method from = uni.getMethod("createFrom");
            Object factory = from.invoke(null);
            Method ofStage = from.getReturnType().getMethod("completionStage", Supplier.class);
            Method subscribe = uni.getMethod(
                    "subscribeAsCompletionStage",
                    Class.forName("io.smallrye.mutiny.Context", false, uni.getClassLoader()));
            Function<Object, Object> deferred = context -> {
                Supplier<CompletableFuture<?>> start =
                        () -> run(scope, claim, () -> (CompletableFuture<?>) invoke(subscribe, work, context));
                return invoke(ofStage, factory, start);
            };
            return invoke(from.getReturnType().getMethod("context", Function.class), factory, deferred);
        } catch (ReflectiveOperationException e) {
            throw (IllegalStateException) claim.dropped().initCause(e);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the subscriber gets the outcome
    private static CompletableFuture<@Nullable Object> run(
            OptionScope scope, KeyClaim claim, Supplier<CompletableFuture<?>> subscription) {
        CompletableFuture<@Nullable Object> outcome = new CompletableFuture<>();
        claim.renew();
        claim.watch(outcome);
        scope.carry(() -> {
                    CompletableFuture<?> running = subscription.get();
                    outcome.whenComplete((value, failure) -> running.cancel(false));
                    running.whenComplete((value, failure) -> {
                        if (failure == null) {
                            outcome.complete(value);
                        } else {
                            outcome.completeExceptionally(failure);
                        }
                    });
                })
                .run();
        return outcome;
    }

    private static Object invoke(Method method, Object target, Object argument) {
        try {
            return method.invoke(target, argument);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(method + " has failed", e);
        }
    }
}
