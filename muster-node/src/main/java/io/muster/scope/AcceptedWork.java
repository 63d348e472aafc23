package io.muster.scope;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Marks the threads that carry out accepted work: consumers, jobs, activities, persisted calls and relays. Such work
 * frees space when it ends, so it may exceed the limits at which new work is refused.
 */
public final class AcceptedWork {
    /** The topic whose message the thread handles, if any. */
    private static final ThreadScope<Optional<String>> TOPIC = new ThreadScope<>();

    private AcceptedWork() {}

    /** Runs work with this thread marked. A consumer names its topic, and other work passes null. */
    public static <T extends @Nullable Object, X extends Throwable> T run(
            @Nullable String topic, ScopedValue.CallableOp<T, X> work) throws X {
        return TOPIC.where(Optional.ofNullable(topic)).call(work);
    }

    /** Runs a part of the work that frees no space, and is therefore refused like new work. */
    public static <T extends @Nullable Object, X extends Throwable> T without(ScopedValue.CallableOp<T, X> part)
            throws X {
        return TOPIC.without().call(part);
    }

    /** Returns whether this thread is marked. */
    public static boolean isRunning() {
        return TOPIC.current() != null;
    }

    /** Returns whether this thread handles a message of a topic. */
    public static boolean consumes(String topic) {
        return Optional.of(topic).equals(TOPIC.current());
    }
}
