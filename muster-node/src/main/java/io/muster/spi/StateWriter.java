package io.muster.spi;

import java.io.IOException;
import java.io.OutputStream;

/** A captured state that can be written later. */
@FunctionalInterface
public interface StateWriter {
    /**
     * Writes the state. Called once.
     *
     * @param out the destination, which need not be closed
     * @throws IOException only if {@code out} throws it
     */
    void write(OutputStream out) throws IOException;
}
