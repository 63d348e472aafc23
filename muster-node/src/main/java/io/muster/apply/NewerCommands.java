package io.muster.apply;

/**
 * A command handler with commands that the previous release of Muster cannot apply. The log takes such a command only
 * once every member has announced this build's format number. Implementations are thread-safe.
 */
public interface NewerCommands {
    /** Returns whether {@link #isNewer} can be true, so that other groups need not decode their writes. */
    boolean hasNewer();

    /** Returns whether the previous release cannot apply a command, and this group has applied none like it. */
    boolean isNewer(byte[] command);
}
