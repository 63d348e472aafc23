package io.muster.apply;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a snapshot is damaged, belongs to another group or was written by a newer version. A state that was
 * partly restored from it is unusable.
 */
public final class UnreadableStateException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    UnreadableStateException(String message, @Nullable Throwable cause) {
        super("unreadable state: " + message, cause);
    }
}
