package io.muster.codec.msgpack;

import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * Thrown when the stream under a {@link Packer} or {@link Unpacker} fails. The cause is a disk or a peer, so callers
 * must not report it as an invalid value.
 */
final class StreamFailedException extends UncheckedIOException {
    private static final long serialVersionUID = 1L;

    StreamFailedException(IOException cause) {
        super(cause);
    }
}
