package io.muster.apply.handler;

/** The rules by which the node treats the commands and results of a service. Implementations are thread-safe. */
public interface ServiceRules {
    /** The rules of a handler that is no service. */
    ServiceRules NONE = new ServiceRules() {};

    /**
     * Returns whether a command passes the waiting writes of an overloaded group. Such a command ends work or keeps it
     * alive, so that delaying it would only add load. The command may be malformed.
     */
    default boolean isUrgent(byte[] command) {
        return false;
    }

    /**
     * Returns whether a result says that its command has changed nothing. Such a result never shrinks to a receipt,
     * which would say that the command was applied. The answer may depend only on the bytes, and is part of the data
     * format.
     */
    default boolean isRefusal(byte[] result) {
        return false;
    }

    /** Returns by how many milliseconds log time is ahead of the time of day. The lead is replicated state. */
    default long clockLead() {
        return 0;
    }

    /** Returns whether the group has reached the level to which the previous release raises it by itself. */
    default boolean isAtFloor() {
        return true;
    }

    /** Returns whether a command has a higher level than any that the group has applied. */
    default boolean raisesLevel(byte[] command) {
        return false;
    }

    /** Returns whether {@link #isNewer} can be true, so that other groups need not decode their writes. */
    default boolean hasNewer() {
        return false;
    }

    /**
     * Returns whether the previous release cannot apply a command, and this group has applied none like it. The log
     * takes such a command only once every member has announced this build's format number.
     */
    default boolean isNewer(byte[] command) {
        return false;
    }
}
