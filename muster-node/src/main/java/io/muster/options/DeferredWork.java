package io.muster.options;

import io.muster.platform.DeferredTypes;
import java.lang.reflect.Method;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Extends a block to the subscription to a {@code Uni} that it returns, and ends it with the returned work. */
public final class DeferredWork {
    private DeferredWork() {}

    /**
     * Returns the result of a block, or a {@code Uni} or future that stands for it and whose callbacks are outside the
     * block.
     *
     * @param outer the scope of the enclosing block, or null
     * @param atEnd runs when the block's work has ended
     */
    @SuppressWarnings("FutureReturnValueIgnored") // it is the result of the block
    public static @Nullable Object covered(
            OptionScope scope, @Nullable OptionScope outer, @Nullable Object result, Runnable atEnd) {
        KeyClaim claim = scope.claim();
        if (!scope.decidesKey() || (claim != null && claim.equals(OptionScope.claimOf(outer)))) {
            return result;
        }
        Class<?> uni = result == null ? null : DeferredTypes.asUni(result.getClass());
        if (result != null && uni != null) {
            return subscribingIn(scope, uni, result, atEnd);
        }
        if (!(result instanceof CompletionStage<?> stage)) {
            atEnd.run();
            return result;
        }
        stage.whenComplete((_, _) -> atEnd.run());
        // The caller may expect the future's own class, unless that belongs to Muster or to the JDK.
        if (result instanceof ScopedStage || result.getClass().getClassLoader() == null) {
            return ScopedStage.copy(outer, stage.toCompletableFuture());
        }
        if (claim != null && result instanceof Future<?> future) {
            claim.endWith(future);
        }
        return result;
    }

    /** Uses reflection, because Mutiny is optional. */
    @SuppressWarnings("FutureReturnValueIgnored") // the subscriber gets the outcome
    private static Object subscribingIn(OptionScope scope, Class<?> uni, Object work, Runnable atEnd) {
        try {
            Method from = uni.getMethod("createFrom");
            Object factory = from.invoke(null);
            Method ofStage = from.getReturnType().getMethod("completionStage", Supplier.class);
            Method subscribe = uni.getMethod(
                    "subscribeAsCompletionStage",
                    Class.forName("io.smallrye.mutiny.Context", false, uni.getClassLoader()));
            OptionScope atReturn = scope.copy();
            AtomicBoolean subscribed = new AtomicBoolean();
            Function<Object, Object> deferred = context -> invoke(ofStage, factory, (Supplier<Object>) () -> {
                OptionScope own = subscribed.getAndSet(true) ? atReturn.copy() : scope;
                var running = (CompletableFuture<?>) OptionScope.call(own, () -> invoke(subscribe, work, context));
                running.whenComplete((_, _) -> atEnd.run());
                return ScopedStage.copy(OptionScope.current(), running);
            });
            return invoke(from.getReturnType().getMethod("context", Function.class), factory, deferred);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("a block cannot cover a Uni of this Mutiny: use version 2 or later", e);
        }
    }

    private static Object invoke(Method method, Object target, Object... arguments) {
        try {
            return method.invoke(target, arguments);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(method + " has failed", e);
        }
    }
}
