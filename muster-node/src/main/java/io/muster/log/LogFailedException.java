package io.muster.log;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when the log is unusable because of an I/O error, or because a file has another owner or a newer format. The
 * failure lasts for this run: the node stops participating, and only a restart rereads the disk.
 */
public final class LogFailedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** The file name, relative to the data directory. */
    private final String file;
    /** The byte offset in {@code file} at which the failure occurred. */
    private final long offset;
    /** Whether the log failed only because the disk is full. */
    private final boolean full;

    /**
     * Creates an exception for a failure at the given position.
     *
     * @param file the file name, relative to the data directory
     * @param offset the offset in the file
     * @param what what failed, and what to do if that is known
     * @param cause the underlying I/O error, or null
     */
    public LogFailedException(String file, long offset, String what, @Nullable Throwable cause) {
        super(file + " at offset " + offset + ": " + what + (cause == null ? "" : " (" + describe(cause) + ")"), cause);
        this.file = file;
        this.offset = offset;
        this.full = cause instanceof NoSpaceException;
    }

    /** Describes a cause. An IOException includes its class name, because its message may be only a path. */
    private static String describe(Throwable cause) {
        return cause instanceof IOException ? cause.toString() : String.valueOf(cause.getMessage());
    }

    /** {@return the name of the affected file, relative to the data directory} */
    public String file() {
        return file;
    }

    /** {@return the offset of the failure in the file} */
    public long offset() {
        return offset;
    }

    /**
     * Returns whether the only problem is a full disk.
     *
     * @return true if a restart succeeds once there is free space
     */
    public boolean full() {
        return full;
    }
}
