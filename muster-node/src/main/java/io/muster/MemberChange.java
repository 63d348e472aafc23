package io.muster;

import io.muster.config.ConfigText;

/**
 * A membership change for one node. Changes submitted together take effect together.
 *
 * @param id id of the node
 * @param kind the kind of change
 * @param address the node's advertised {@code host:port}, or empty to keep the current address
 */
public record MemberChange(String id, Kind kind, String address) {
    /** The kinds of membership change. */
    public enum Kind {
        /** Adds a learner that is promoted to voter once it has caught up. An existing member is unchanged. */
        ADD,
        /** Adds a learner that is not promoted automatically. An existing member is unchanged. */
        ADD_LEARNER,
        /** Makes a member a voter. The member must have caught up. */
        PROMOTE,
        /** Makes a voter a learner, which still receives the log. */
        DEMOTE,
        /** Removes a member. */
        REMOVE
    }

    /** Checks that the id is valid and that a new member has an address. */
    public MemberChange {
        if (!ConfigText.validId(id)) {
            throw new IllegalArgumentException("'" + ConfigText.shown(id) + "' is not a valid node id");
        }
        if (!address.isEmpty()) {
            address = ConfigText.peer(address).address();
        } else if (kind == Kind.ADD || kind == Kind.ADD_LEARNER) {
            throw new IllegalArgumentException("a new member needs an address: " + id);
        }
    }

    /**
     * {@return a change that adds a learner and promotes it to voter once it has caught up}
     *
     * @param id id of the node
     * @param address the advertised {@code host:port} of the node
     */
    public static MemberChange add(String id, String address) {
        return new MemberChange(id, Kind.ADD, address);
    }

    /**
     * {@return a change that adds a learner without promoting it}
     *
     * @param id id of the node
     * @param address the advertised {@code host:port} of the node
     */
    public static MemberChange addLearner(String id, String address) {
        return new MemberChange(id, Kind.ADD_LEARNER, address);
    }

    /**
     * {@return a change that promotes a learner to voter}
     *
     * @param id id of the node
     */
    public static MemberChange promote(String id) {
        return new MemberChange(id, Kind.PROMOTE, "");
    }

    /**
     * {@return a change that demotes a voter to learner}
     *
     * @param id id of the node
     */
    public static MemberChange demote(String id) {
        return new MemberChange(id, Kind.DEMOTE, "");
    }

    /**
     * {@return a change that removes a member}
     *
     * @param id id of the node
     */
    public static MemberChange remove(String id) {
        return new MemberChange(id, Kind.REMOVE, "");
    }
}
