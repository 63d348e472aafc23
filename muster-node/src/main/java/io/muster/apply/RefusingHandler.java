package io.muster.apply;

/**
 * A command handler that returns refusals as results. Such a result never shrinks to a receipt, which would say that
 * its command was applied.
 */
public interface RefusingHandler {
    /**
     * Returns whether a result says that its command has changed nothing. The answer may depend only on the bytes, and
     * is part of the data format.
     */
    boolean isRefusal(byte[] result);
}
