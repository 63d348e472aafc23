package io.muster.codec.type;

import io.muster.json.DeepJson;
import io.muster.scope.ReplayScope;
import io.muster.spi.JsonBinding;
import java.lang.reflect.Type;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;

/**
 * Runs a binding on a thread with a large stack, because JSON libraries convert nested classes by recursion. The
 * operating system commits only the part of the stack that is used. Thread-safe.
 */
public record LargeStackBinding(JsonBinding binding) implements JsonBinding {
    /** The maximum depth. It ends a cycle, and makes sure that what one node writes fits the stack of another. */
    public static final int DEPTH_MAX = 100_000;

    private static final long STACK_BYTES = 512L << 20;
    private static final int CAUSES_MAX = 16;

    /** Returns whether a binding has failed because of the depth of a value. */
    public static boolean isTooDeep(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(CAUSES_MAX)
                .anyMatch(each -> each instanceof StackOverflowError
                        || each.getClass().getSimpleName().equals("StreamConstraintsException"));
    }

    @Override
    public String write(Object value, Type type) {
        return call(() -> {
            String json = binding.write(value, type);
            if (DeepJson.depth(json) > DEPTH_MAX) {
                throw new StackOverflowError();
            }
            return json;
        });
    }

    @Override
    public Object read(String json, Type type) {
        return call(() -> binding.read(json, type));
    }

    /** Returns the result of a conversion, or throws its failure as the cause of a {@link CompletionException}. */
    private static <T> T call(Callable<T> conversion) {
        ReplayScope scope = ReplayScope.current();
        CompletableFuture<T> result = new CompletableFuture<>();
        Thread.ofPlatform().name("muster-json").daemon().stackSize(STACK_BYTES).start(() -> {
            ReplayScope.swap(scope);
            try {
                result.complete(conversion.call());
            } catch (Exception | Error e) {
                result.completeExceptionally(e);
            }
        });
        try {
            return result.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof Error error && !(error instanceof StackOverflowError)) {
                throw error;
            }
            throw e;
        }
    }
}
