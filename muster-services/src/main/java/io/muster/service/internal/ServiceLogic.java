package io.muster.service.internal;

import io.muster.ApplyContext;
import io.muster.apply.handler.ServiceRules;
import org.jspecify.annotations.Nullable;

/**
 * The deterministic part of a service.
 *
 * @param <C> the sealed type of the commands
 * @param <R> the sealed type of the replies
 */
public interface ServiceLogic<C, R> {
    /** Returns all replicated state. */
    Tables tables();

    /** Applies a command. It must return a refusal as a reply, because an exception halts the replica. */
    R apply(C command, ApplyContext context);

    /** Returns a command without the parts that may differ between its repetitions, or null if it has no such parts. */
    default @Nullable C withoutContext(C command) {
        return null;
    }

    /** Returns the newest level of commands that this build applies. A version that adds commands raises it by one. */
    default int level() {
        return 1;
    }

    /** Returns the level to which a node raises the group before its first command. See {@link Levels}. */
    default int floor() {
        return 1;
    }

    /** Returns the newest level that the previous release applies. A command up to it waits for no member. */
    default int releasedLevel() {
        return floor();
    }

    /** Returns the level that introduced a command. */
    default int level(C command) {
        return 1;
    }

    /** Returns whether a reply says that nothing has changed. See {@link ServiceRules#isRefusal}. */
    default boolean isRefusal(R reply) {
        return false;
    }

    /** Returns whether a command goes first under overload. It may read only the command. */
    default boolean isUrgent(C command) {
        return false;
    }
}
