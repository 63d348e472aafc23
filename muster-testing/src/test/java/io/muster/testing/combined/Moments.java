package io.muster.testing.combined;

import java.util.EnumMap;
import java.util.Map;
import java.util.function.Consumer;

/** Reports the steps of a recovery at which the fault plan aims. */
final class Moments {
    enum Moment {
        /** A switch has begun to copy its precopy. */
        PREPARE,
        /** A standby has loaded the precopy. */
        COPY,
        /** The donor has saved the changes to its precopy, or a standby has loaded them. */
        CHANGES,
        /** A standby has replayed the writes of the active release. */
        REPLAY,
        /** A switch has paused the writes. */
        SEAL,
        /** A replica has failed at a write, or hangs in it. */
        STOP,
        /** A node has fetched a snapshot, or loads the state of another. */
        FETCH,
        /** The operator has chosen a state. */
        ADOPT
    }

    private final Map<Moment, Consumer<String>> armed = new EnumMap<>(Moment.class);

    /** Passes the node that next reaches a moment to an action, which runs inside that node's code. */
    void arm(Moment moment, Consumer<String> action) {
        armed.put(moment, action);
    }

    void disarm() {
        armed.clear();
    }

    void reach(Moment moment, String node) {
        Consumer<String> action = armed.remove(moment);
        if (action != null) {
            action.accept(node);
        }
    }
}
