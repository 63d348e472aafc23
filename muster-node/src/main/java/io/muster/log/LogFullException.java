package io.muster.log;

/**
 * Thrown when the log needs another segment and the disk is full. The log is intact and nothing is lost: the same write
 * succeeds once there is free space.
 */
public final class LogFullException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    LogFullException(NoSpaceException cause) {
        super(cause.getMessage(), cause);
    }
}
