package io.muster.status;

import io.muster.MusterNode;
import java.util.function.Predicate;

/**
 * The groups that have data on a node although its build lacks them.
 *
 * @param names tests whether the group with a name is one of them
 * @param ofServices whether one of them may belong to a service
 */
public record AbandonedGroups(Predicate<String> names, boolean ofServices) {
    /** The value for a node that runs all its stored groups. */
    public static final AbandonedGroups NONE = new AbandonedGroups(name -> false, false);

    /** Gives the services the abandoned groups of their node. A node's telemetry implements it. */
    public interface Source {
        /** Returns the groups that the node found at its start. */
        AbandonedGroups abandonedGroups();
    }

    /** Returns the abandoned groups of a node. */
    public static AbandonedGroups of(MusterNode node) {
        return node.telemetry() instanceof Source source ? source.abandonedGroups() : NONE;
    }
}
