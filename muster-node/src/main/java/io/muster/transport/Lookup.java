package io.muster.transport;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/**
 * Runs one blocking lookup, such as a DNS query or a file read, on a short-lived thread. It uses a platform thread,
 * because a virtual thread would pin its carrier during the system call.
 *
 * @param <T> the result type
 */
public final class Lookup<T> {
    /**
     * A blocking operation, such as a DNS query or a file read, that a lookup runs on its own thread.
     *
     * @param <T> the result type
     */
    @FunctionalInterface
    public interface Query<T> {
        /**
         * Performs a blocking query, such as a DNS lookup or a file read, and returns its results. It never runs on the
         * transport thread.
         *
         * @throws IOException if the lookup fails
         */
        List<T> ask() throws IOException;
    }

    private final String name;
    private volatile @Nullable List<T> found;
    private volatile String failure = "";

    private Lookup(String name) {
        this.name = name;
    }

    /**
     * Starts running a blocking query, such as a DNS lookup, on a new thread, and returns a handle to its result.
     *
     * @param whenDone called on the lookup's thread when the result is available
     */
    public static <T> Lookup<T> start(String name, Query<T> query, Runnable whenDone) {
        return start(
                name,
                query,
                whenDone,
                Thread.ofPlatform().daemon().name("muster-lookup-" + name).factory());
    }

    static <T> Lookup<T> start(String name, Query<T> query, Runnable whenDone, ThreadFactory threads) {
        Lookup<T> lookup = new Lookup<>(name);
        Thread thread = threads.newThread(() -> {
            try {
                lookup.found = List.copyOf(query.ask());
            } catch (Throwable e) {
                lookup.failure = String.valueOf(e.getMessage());
            } finally {
                lookup.finish();
                whenDone.run();
            }
        });
        try {
            thread.start();
        } catch (OutOfMemoryError e) {
            // The caller keeps its last addresses and asks again, as after any failed lookup.
            lookup.failure = "no thread for the lookup: " + e.getMessage();
            lookup.finish();
            whenDone.run();
        }
        return lookup;
    }

    /**
     * Sets the result to an empty list if the lookup ended without one. A null result means that the lookup is still
     * running, so the caller would otherwise never start another.
     */
    private void finish() {
        if (found == null) {
            if (failure.isEmpty()) {
                failure = "the lookup of " + name + " failed";
            }
            found = List.of();
        }
    }

    String name() {
        return name;
    }

    /** Returns the result: empty after a failure, and null while the lookup runs. */
    public @Nullable List<T> found() {
        return found;
    }

    /** Returns why the lookup failed, or an empty string if it has not failed. */
    public String failure() {
        return failure;
    }
}
