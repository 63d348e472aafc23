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

    /** Returns the current term if this node is the leader and a quorum has recently confirmed it; otherwise 0. */
    default long leadingTerm() {
        return 0;
    }

    /** Returns why this node is not ready, or null if it is ready. */
    @Nullable
    String reason();

    /** Returns whether a node is a member of the group and is currently reachable from this node. */
    default boolean reached(long member) {
        return false;
    }

    /** Returns the reachable members, including this node. */
    default List<Member> members() {
        return List.of();
    }

    /** Returns the highest index known to be committed. */
    default long committed() {
        return 0;
    }

    /** Returns the highest applied index. */
    default long applied() {
        return 0;
    }
}
