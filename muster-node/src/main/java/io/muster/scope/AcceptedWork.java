package io.muster.scope;

import org.jspecify.annotations.Nullable;

/**
 * Marks the threads that carry out accepted work: consumers, jobs, activities, persisted calls and relays. Such work
 * frees space when it ends, so it may exceed the limits at which new work is refused.
 */
public final class AcceptedWork {
    private static final ThreadLocal<@Nullable AcceptedWork> CURRENT = new ThreadLocal<>();

    private final @Nullable AcceptedWork outer = CURRENT.get();
    private final @Nullable String topic;

    private AcceptedWork(@Nullable String topic) {
        this.topic = topic;
    }

    /** Marks this thread until {@link #end}. A consumer names its topic, and other work passes null. */
    public static AcceptedWork begin(@Nullable String topic) {
        AcceptedWork work = new AcceptedWork(topic);
        CURRENT.set(work);
        return work;
    }

    /** Removes the mark. */
    public void end() {
        CURRENT.set(outer);
    }

    /** Returns whether this thread is marked. */
    public static boolean isRunning() {
        return CURRENT.get() != null;
    }

    /** Returns whether this thread handles a message of a topic. */
    public static boolean consumes(String topic) {
        AcceptedWork work = CURRENT.get();
        return work != null && topic.equals(work.topic);
    }
}
