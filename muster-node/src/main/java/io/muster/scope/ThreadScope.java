package io.muster.scope;

import org.jspecify.annotations.Nullable;

/**
 * A scoped value that only the thread which has bound it can read.
 *
 * <p>The subtasks of a {@code StructuredTaskScope} inherit a plain {@link ScopedValue}. Muster's values describe the
 * work of one thread, such as its transaction or its waits, so a subtask must not share them.
 *
 * @param <T> the type of the value
 */
public final class ThreadScope<T> {
    private final ScopedValue<Binding<T>> bindings = ScopedValue.newInstance();

    private record Binding<T>(Thread thread, @Nullable T value) {}

    /** Returns a carrier that binds a value for the calling thread, which must also run it. */
    public ScopedValue.Carrier where(T value) {
        return ScopedValue.where(bindings, new Binding<>(Thread.currentThread(), value));
    }

    /** Returns a carrier that hides the value of the calling thread. */
    public ScopedValue.Carrier without() {
        return ScopedValue.where(bindings, new Binding<T>(Thread.currentThread(), null));
    }

    /** Returns the value that the calling thread has bound, or null. */
    public @Nullable T current() {
        Binding<T> binding = bindings.isBound() ? bindings.get() : null;
        return binding != null && binding.thread.equals(Thread.currentThread()) ? binding.value : null;
    }
}
