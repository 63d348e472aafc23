package io.muster.log;

import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * Thrown when the disk is full or the quota is exhausted. Unlike after other I/O errors, nothing is broken: the same
 * operation succeeds once there is free space.
 */
public final class NoSpaceException extends UncheckedIOException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception for a full disk.
     *
     * @param text the path of the file and the space needed
     * @param cause the error from the file system
     */
    public NoSpaceException(String text, IOException cause) {
        super(text, cause);
    }
}
