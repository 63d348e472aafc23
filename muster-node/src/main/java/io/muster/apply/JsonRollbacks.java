package io.muster.apply;

/**
 * A command handler whose writes may save JSON values for a rollback. The previous release of Muster fails such a write
 * if a value is too deep, so the leader {@linkplain Envelope#markKeepingEvents marks} the entries that it cannot get.
 */
public interface JsonRollbacks {
    /** Returns whether the handler has a write with rollback, and JSON in its state. Any thread may call this. */
    boolean rollsBackJson();

    /** Returns the same for any handler. */
    static boolean in(Object handler) {
        return handler instanceof JsonRollbacks rollbacks && rollbacks.rollsBackJson();
    }
}
