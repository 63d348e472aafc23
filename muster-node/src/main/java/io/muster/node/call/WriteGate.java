package io.muster.node.call;

import org.jspecify.annotations.Nullable;

/**
 * Tells a leader to hold back writes that, because of the state of the group's releases, would be skipped or could not
 * be answered. It only keeps such writes out of the log; the replicas decide again when they apply an entry.
 * Thread-safe.
 */
public interface WriteGate {

    /** The gate of a group that takes no part in releases. */
    WriteGate OPEN = new WriteGate() {
        @Override
        public @Nullable String whyWritesWait() {
            return null;
        }

        @Override
        public boolean hasActiveRelease() {
            return false;
        }
    };

    /** Returns why writes must wait, or null if the leader may append them. */
    @Nullable
    String whyWritesWait();

    /** Returns whether a release is active, so that members with other code apply no commands. */
    boolean hasActiveRelease();
}
