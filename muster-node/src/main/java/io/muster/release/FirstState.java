package io.muster.release;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/**
 * The state that a node's code has constructed, before any snapshot or command. It may differ between nodes, because
 * constructors may use configuration, a clock or randomness.
 *
 * <p>The base of a group's first switch is one node's first state. The base of a later switch lacks the fields that the
 * target has added, so one node of the target copies its first state into the log too.
 */
public interface FirstState {
    /** Returns whether a value is known to depend on the node. */
    boolean mayDiffer();

    /** Writes the parts that the state of the active release may lack, as at least one byte. Thread-safe. */
    void write(OutputStream out);

    /** Runs a load in which the values that it does not supply come from what another node has written. */
    void supply(InputStream written, ApplicationCode.Load load) throws IOException;
}
