package io.muster.scope;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Lets the blocking writes of one thread wait instead of failing, while they are refused for load or for the heap. The
 * services implement it for the work that they run, which has no caller that could repeat a write.
 */
public abstract class WriteWait {
    private static final ThreadScope<WriteWait> CURRENT = new ThreadScope<>();

    /** Returns the wait of this thread, or null if its writes fail when they are refused. */
    public static @Nullable WriteWait current() {
        return CURRENT.current();
    }

    /** Runs work whose writes on the calling thread use this wait. */
    public final <T extends @Nullable Object, X extends Throwable> T cover(ScopedValue.CallableOp<T, X> work) throws X {
        return CURRENT.where(this).call(work);
    }

    /** Runs a part of the work whose writes fail when they are refused. */
    public static <T extends @Nullable Object, X extends Throwable> T without(ScopedValue.CallableOp<T, X> part)
            throws X {
        return CURRENT.without().call(part);
    }

    /** Records that a write begins. Calls may nest, and each needs one {@link #end}. */
    public abstract void begin();

    /** Waits after a refusal for the heap or for load, and returns whether the write is to be sent again. */
    public abstract boolean pause(String refusal, boolean heap, Duration retryAfter);

    /** Returns whether the work has been interrupted, cancelled or moved, so that no write is sent again. */
    public abstract boolean isOver();

    /** Records that a write has its outcome. */
    public abstract void end(boolean succeeded);
}
