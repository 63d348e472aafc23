package io.muster.cdi.options;

import io.muster.cdi.options.OptionScope.Place;
import io.muster.platform.DeferredTypes;
import java.lang.reflect.Method;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the unused key of a block with the work that the block returns. The key follows the subscription to a {@code
 * Uni}, and the completion of a replicated bean's read. Work that goes on anywhere else is refused.
 */
public final class DeferredWork {
    /** The methods by which the futures of the JDK, Vert.x and Kotlin tell that they have ended. */
    private static final Set<String> DONE = Set.of("isDone", "isComplete", "isCompleted");

    private DeferredWork() {}

    /**
     * Returns the result of a block, or a {@code Uni} or future that stands for it.
     *
     * @param outer the scope of the enclosing block, or null
     * @throws IllegalStateException if a write of the returned work would not get the key
     */
    @SuppressWarnings("FutureReturnValueIgnored") // it is the result of the block
    public static @Nullable Object covered(OptionScope scope, @Nullable OptionScope outer, @Nullable Object result) {
        KeyClaim claim = scope.claim();
        if (claim == null
                || scope.place() != Place.OWN
                || result == null
                || !DeferredTypes.isDeferred(result.getClass())) {
            return result;
        }
        if (outer != null && outer.claim() != null) {
            // This block answers for the work that it returns.
            outer.claim().reach();
        }
        Class<?> uni = DeferredTypes.asUni(result.getClass());
        if (claim.isReached() && (uni != null || !claim.isCarried())) {
            return result;
        }
        if (uni != null) {
            return withKey(scope, claim, uni, result);
        }
        Object work = result instanceof CompletionStage<?> stage ? stage.toCompletableFuture() : result;
        if (work instanceof CompletableFuture<?> future && !future.isDone()) {
            // Others may share the block's future, so only a copy ever fails.
            CompletableFuture<@Nullable Object> copy = future.newIncompleteFuture();
            if (claim.watch(future, copy)) {
                relay(claim, future, copy);
                if (copy.getClass() == future.getClass() && result instanceof Future) {
                    return copy;
                }
                claim.endWith(future);
                return result;
            }
        }
        if (claim.isLost() && !isDone(work)) {
            throw claim.dropped();
        }
        return result;
    }

    /** Returns a {@code Uni} that runs an action at the end of each subscription to another. */
    static Object eventually(Class<?> uni, Object work, Runnable action) {
        try {
            return invoke(uni.getMethod("eventually", Runnable.class), work, action);
        } catch (NoSuchMethodException e) {
            return work;
        }
    }

    private static boolean isDone(Object work) {
        if (work instanceof Future<?> future) {
            return future.isDone();
        }
        for (Method method : work.getClass().getMethods()) {
            if (DONE.contains(method.getName()) && method.getParameterCount() == 0 && method.trySetAccessible()) {
                return invoke(method, work) instanceof Boolean done && done;
            }
        }
        return false;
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
            KeyClaim unused = claim.copy();
            AtomicBoolean subscribed = new AtomicBoolean();
            Function<Object, Object> deferred = context -> {
                Supplier<CompletableFuture<?>> subscription =
                        () -> (CompletableFuture<?>) invoke(subscribe, work, context);
                Supplier<CompletableFuture<?>> start = () -> {
                    CompletableFuture<@Nullable Object> outcome = new CompletableFuture<>();
                    if (subscribed.getAndSet(true)) {
                        // The reads that the block has begun carry the claim of the first subscription.
                        claim.whenIdle(() -> run(scope, unused.copy(), subscription, outcome));
                    } else {
                        run(scope, claim, subscription, outcome);
                    }
                    return outcome;
                };
                return invoke(ofStage, factory, start);
            };
            return invoke(from.getReturnType().getMethod("context", Function.class), factory, deferred);
        } catch (ReflectiveOperationException e) {
            throw (IllegalStateException) claim.dropped().initCause(e);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the subscriber gets the outcome
    private static void run(
            OptionScope scope,
            KeyClaim claim,
            Supplier<CompletableFuture<?>> subscription,
            CompletableFuture<@Nullable Object> outcome) {
        if (outcome.isDone()) {
            return;
        }
        Runnable subscribe = () -> {
            // Only a task that carries the claim may watch it. A read that ends now would otherwise fail the outcome.
            CompletableFuture<@Nullable Object> watched = new CompletableFuture<>();
            claim.watch(watched, watched);
            CompletableFuture<?> running = subscription.get();
            relay(claim, running, watched);
            // This subscription is Muster's own. Its end keeps the remaining steps from writing without the key, so it
            // precedes the outcome.
            relay(claim, watched.whenComplete((value, failure) -> running.cancel(false)), outcome);
            outcome.whenComplete((value, failure) -> running.cancel(false));
        };
        new OptionScope(scope.options(), claim, Place.OWN).carry(subscribe).run();
    }

    /** Passes the result of a future to its copy, and the caller's cancellation of the copy back. */
    @SuppressWarnings("FutureReturnValueIgnored") // the copy has the outcome
    private static void relay(KeyClaim claim, CompletableFuture<?> source, CompletableFuture<@Nullable Object> copy) {
        source.whenComplete((value, failure) -> {
            // The dependents of the copy run on this thread, but are not a part of the block.
            OptionScope scope = OptionScope.swap(null);
            try {
                if (scope != null && claim.equals(scope.claim())) {
                    claim.settle();
                }
                if (failure == null) {
                    copy.complete(value);
                } else {
                    copy.completeExceptionally(failure);
                }
            } finally {
                OptionScope.swap(scope);
            }
        });
        copy.whenComplete((value, failure) -> {
            if (copy.isCancelled()) {
                source.cancel(false);
            }
        });
    }

    private static Object invoke(Method method, Object target, Object... arguments) {
        try {
            return method.invoke(target, arguments);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(method + " has failed", e);
        }
    }
}
