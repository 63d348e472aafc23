package io.muster.status;

import java.util.function.Predicate;

/**
 * The groups that have data on a node although its build lacks them.
 *
 * @param names tests whether the group with a name is one of them
 * @param ofServices whether one of them may belong to a service
 */
public record AbandonedGroups(Predicate<String> names, boolean ofServices) {
    /** The value for a node that runs all its stored groups. */
    public static final AbandonedGroups NONE = new AbandonedGroups(_ -> false, false);
}
