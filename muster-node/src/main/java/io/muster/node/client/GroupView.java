package io.muster.node.client;

import io.muster.Member;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The current facts about a group that {@link Watches} evaluates. Thread-safe. */
public interface GroupView {
    /** Returns the leader's id, or null if no leader is known to have a quorum. */
    default @Nullable String leader() {
        return null;
    }

    /** Term that this node leads, confirmed by its quorum; else 0. */
    default long leadingTerm() {
        return 0;
    }

    /** Why this node is not ready, null if it is. */
    @Nullable
    String reason();

    /** Whether a node is a member and in contact. */
    default boolean reached(long member) {
        return false;
    }

    /** Members that this node is in contact with, itself included. */
    default List<Member> members() {
        return List.of();
    }

    /** Highest index known to be committed. */
    default long committed() {
        return 0;
    }

    /** Highest index applied. */
    default long applied() {
        return 0;
    }
}
