package io.muster.cdi.extension.model;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * Records the calls of beans and services with which an application under test sets itself up, so that a reset can
 * repeat them. Running the startup observers again would also repeat their other effects. Thread-safe.
 */
public final class StartupCalls {
    /** The limit of recorded calls. Beyond it, no reset is possible. */
    public static final int CALLS_MAX = 100_000;

    private record Call(String name, Callable<?> code) {}

    private final Set<Call> calls = new LinkedHashSet<>();
    private boolean overflowed;
    private volatile @Nullable Thread starter;

    /** Begins or ends the recording. Only the thread that runs the startup observers is recorded. */
    public void setRecording(boolean recording) {
        starter = recording ? Thread.currentThread() : null;
    }

    /** Returns whether a call on this thread is a part of the application's start. */
    public boolean isRecording() {
        return Thread.currentThread().equals(starter);
    }

    /** Adds a call, and returns the action that removes it. */
    public synchronized Runnable add(String name, Callable<?> code) {
        Call call = new Call(name, code);
        overflowed |= calls.size() == CALLS_MAX;
        if (!overflowed) {
            calls.add(call);
        }
        return () -> remove(call);
    }

    private synchronized void remove(Call call) {
        calls.remove(call);
    }

    /** Returns whether calls are missing because of the limit. */
    public synchronized boolean hasOverflowed() {
        return overflowed;
    }

    /** Returns an action that repeats the calls recorded so far, in their order. */
    public synchronized Runnable replay() {
        List<Call> recorded = List.copyOf(calls);
        return () -> repeat(recorded);
    }

    private static void repeat(List<Call> recorded) {
        for (Call call : recorded) {
            try {
                var _ = call.code.call();
            } catch (Exception e) {
                throw new IllegalStateException(
                        "the reset cannot repeat the application's call of " + call.name
                                + ". Make that call in the test instead, after the reset",
                        e);
            }
        }
    }
}
