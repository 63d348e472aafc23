package io.muster.log;

import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Holds the first failure of a log permanently. The log thread shares it with the thread that prepares segments, so
 * that neither can retry after a failed write or fsync.
 */
final class FailureLatch {
    private final AtomicReference<@Nullable LogFailedException> first = new AtomicReference<>();

    boolean tripped() {
        return first.get() != null;
    }

    /** Throws the exception with which the log first failed. Does nothing if the log has not failed. */
    void check() {
        LogFailedException failure = first.get();
        if (failure != null) {
            throw failure;
        }
    }

    /** Records a failure unless there is an earlier one, and returns the first failure for the caller to throw. */
    LogFailedException trip(String file, long offset, String what, Throwable cause) {
        LogFailedException failure = new LogFailedException(file, offset, what, cause);
        LogFailedException earlier = first.compareAndExchange(null, failure);
        return earlier == null ? failure : earlier;
    }
}
