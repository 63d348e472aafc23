package io.muster;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * An event in a group, as observed by this node. Events are delivered in order, outside the event loop. A slow listener
 * delays other listeners but never the node. Later versions may add events, so give a switch over them a default.
 */
public sealed interface ClusterEvent {
    /** {@return the name of the group that the event belongs to} */
    String group();

    /** {@return the term of the event as known to this node, which is also the leader's fencing token} */
    long term();

    /**
     * {@return the id of the node that the event is about, such as the elected leader or the suspected member;
     * otherwise the id of this node}
     */
    String node();

    /**
     * This node has learned the leader of a term.
     *
     * @param group name of the group
     * @param term the leader's term
     * @param node id of the leader
     */
    record LeaderElected(String group, long term, String node) implements ClusterEvent {}

    /**
     * This node is the leader and has committed an entry of its term.
     *
     * @param group name of the group
     * @param term the leader's term
     * @param node id of this node
     */
    record LeadershipAcquired(String group, long term, String node) implements ClusterEvent {}

    /**
     * This node is no longer the leader.
     *
     * @param group name of the group
     * @param term the term in which it was the leader
     * @param node id of this node
     */
    record LeadershipLost(String group, long term, String node) implements ClusterEvent {}

    /**
     * Leadership was transferred. The previous leader emits this event.
     *
     * @param group name of the group
     * @param term term of the new leader
     * @param node id of the new leader
     */
    record LeadershipTransferred(String group, long term, String node) implements ClusterEvent {}

    /**
     * A committed configuration has changed the set of members or voters. Follows the events for the individual
     * members.
     *
     * @param group name of the group
     * @param term current term
     * @param node id of this node
     * @param voters the ids of the voters
     * @param learners the ids of the learners
     */
    record ConfigurationChanged(String group, long term, String node, List<String> voters, List<String> learners)
            implements ClusterEvent {
        /** Creates an instance with unmodifiable copies of {@code voters} and {@code learners}. */
        public ConfigurationChanged {
            voters = List.copyOf(voters);
            learners = List.copyOf(learners);
        }
    }

    /**
     * A node was added, promoted or demoted.
     *
     * @param group name of the group
     * @param term current term
     * @param node id of the member
     * @param role the new role
     */
    record MemberRoleChanged(String group, long term, String node, Member.Role role) implements ClusterEvent {}

    /**
     * A member was removed.
     *
     * @param group name of the group
     * @param term current term
     * @param node id of the node
     */
    record MemberLeft(String group, long term, String node) implements ClusterEvent {}

    /**
     * This node no longer knows a leader that has a quorum.
     *
     * @param group name of the group
     * @param term current term
     * @param node id of this node
     */
    record QuorumLost(String group, long term, String node) implements ClusterEvent {}

    /**
     * This node again knows a leader that has a quorum.
     *
     * @param group name of the group
     * @param term current term
     * @param node id of this node
     */
    record QuorumRegained(String group, long term, String node) implements ClusterEvent {}

    /**
     * This node has finished cluster formation or data repair and now participates: it has a role in the group and
     * reports metrics. A node that participates immediately after startup does not emit this event.
     *
     * @param group name of the group
     * @param term current term
     * @param node id of this node
     */
    record NodeBegun(String group, long term, String node) implements ClusterEvent {}

    /**
     * This node has become ready according to {@code muster.health.readiness}.
     *
     * @param group name of the group
     * @param term current term
     * @param node id of this node
     */
    record NodeReady(String group, long term, String node) implements ClusterEvent {}

    /**
     * This node is no longer ready.
     *
     * @param group name of the group
     * @param term current term
     * @param node id of this node
     * @param reason a message that starts with an error code
     */
    record NodeNotReady(String group, long term, String node, String reason) implements ClusterEvent {}

    /**
     * A member has been silent for an election timeout, or its connection was reset. Emitted for each group declared at
     * startup, but not for groups created at run time.
     *
     * @param group name of the group
     * @param term current term
     * @param node id of the member
     */
    record MemberSuspected(String group, long term, String node) implements ClusterEvent {}

    /**
     * A member has become reachable, for the first time or again. Emitted only for groups declared at startup.
     *
     * @param group name of the group
     * @param term current term
     * @param node id of the member
     */
    record MemberJoined(String group, long term, String node) implements ClusterEvent {}

    /**
     * The labels of a member, or of this node, have changed. Emitted only for groups declared at startup.
     *
     * @param group name of the group
     * @param term current term
     * @param node id of the member
     * @param labels its new labels
     */
    record MemberUpdated(String group, long term, String node, Set<String> labels) implements ClusterEvent {
        /** Creates an instance with an unmodifiable copy of {@code labels}. */
        public MemberUpdated {
            labels = Collections.unmodifiableSet(new TreeSet<>(labels));
        }
    }

    /**
     * Takes the place of events that were dropped, because more than 1,024 waited for the listeners. The dropped events
     * may belong to any group. A listener that derives state from events should read the status again.
     *
     * @param group name of the group of the next event
     * @param term term of the next event
     * @param node id of this node
     * @param count the number of dropped events
     */
    record EventsDropped(String group, long term, String node, long count) implements ClusterEvent {}

    /**
     * This node's disk has failed, so the node can no longer use its log and has stopped taking part in the group.
     *
     * @param group name of the group
     * @param term current term
     * @param node id of this node
     * @param reason a message that starts with an error code
     */
    record StorageFailed(String group, long term, String node, String reason) implements ClusterEvent {}

    /**
     * A snapshot of this node's replica has become durable.
     *
     * @param group name of the group
     * @param term current term
     * @param node id of this node
     * @param index the last entry that the snapshot includes
     * @param bytes its size before compression
     */
    record SnapshotTaken(String group, long term, String node, long index, long bytes) implements ClusterEvent {}

    /**
     * This node could not take a snapshot. The log grows until a later attempt succeeds.
     *
     * @param group name of the group
     * @param term current term
     * @param node id of this node
     * @param reason a message that starts with an error code
     */
    record SnapshotFailed(String group, long term, String node, String reason) implements ClusterEvent {}

    /**
     * This node has fetched a snapshot from another member.
     *
     * @param group name of the group
     * @param term current term
     * @param node id of this node
     * @param index the last entry that the snapshot includes
     */
    record SnapshotReceived(String group, long term, String node, long index) implements ClusterEvent {}

    /**
     * The free space on the log's disk has fallen below {@code muster.disk.low-watermark}.
     *
     * @param group name of this node's first group
     * @param term current term
     * @param node id of this node
     * @param freeBytes the free space
     * @param totalBytes the size of the disk
     */
    record DiskLow(String group, long term, String node, long freeBytes, long totalBytes) implements ClusterEvent {}

    /**
     * The disk has enough free space again after {@link DiskLow}.
     *
     * @param group name of this node's first group
     * @param term current term
     * @param node id of this node
     * @param freeBytes the free space
     * @param totalBytes the size of the disk
     */
    record DiskRecovered(String group, long term, String node, long freeBytes, long totalBytes)
            implements ClusterEvent {}

    /**
     * An event of the application, from {@link Administration#publishEvent}.
     *
     * @param group name of this node's first group
     * @param term current term
     * @param node id of this node
     * @param name 1 to 64 ASCII letters, digits, dots, hyphens and underscores
     * @param fields at most 32 details, with at most 4,096 characters in all
     */
    record Custom(String group, long term, String node, String name, Map<String, String> fields)
            implements ClusterEvent {
        /**
         * Checks the event's name and the number and total length of its fields, and makes an unmodifiable copy of the
         * fields.
         */
        public Custom {
            if (!name.matches("[\\w.-]{1,64}")) {
                throw new IllegalArgumentException(
                        "the name of an event needs 1 to 64 ASCII letters, digits, dots, hyphens or underscores");
            }
            fields = Collections.unmodifiableMap(new TreeMap<>(fields));
            long characters = 0;
            for (Map.Entry<String, String> field : fields.entrySet()) {
                String value = Objects.requireNonNull(field.getValue(), () -> "the field " + field.getKey());
                characters += field.getKey().length() + (long) value.length();
            }
            if (fields.size() > 32 || characters > 4096) {
                throw new IllegalArgumentException("the event '" + name + "' has " + fields.size() + " fields with "
                        + characters + " characters: use at most 32 with 4096");
            }
        }
    }

    /**
     * This node has stopped applying the log, because it can neither apply the next entry nor skip it. If the reason
     * starts with {@code MUSTER-0403}, the group continues once the write is voided or another replica has applied it.
     *
     * @param group name of the group
     * @param term current term
     * @param node id of this node
     * @param reason a message that starts with an error code
     */
    record ApplyHalted(String group, long term, String node, String reason) implements ClusterEvent {}

    /**
     * A group created at run time has started on this node. Also emitted after a restart.
     *
     * @param group name of the group
     * @param term the group's term as known to this node
     * @param node id of this node
     * @param kind the registered name of the factory that created the group's state machine
     */
    record GroupBegun(String group, long term, String node, String kind) implements ClusterEvent {}

    /**
     * A group was deleted and has stopped on this node.
     *
     * @param group name of the group
     * @param term the last term known to this node
     * @param node id of this node
     */
    record GroupDeleted(String group, long term, String node) implements ClusterEvent {}

    /**
     * The results or the state of this replica differ from those of other members.
     *
     * @param group name of the group
     * @param term term of the last applied entry
     * @param node id of this node
     * @param index the first entry with a different result; if only the states differ, the index at which they were
     *     compared
     * @param method the name of the command in that entry, or empty if it is unknown
     * @param members ids of the members that differ from this node
     */
    record Diverged(String group, long term, String node, long index, String method, List<String> members)
            implements ClusterEvent {
        /** Creates an instance with an unmodifiable copy of {@code members}. */
        public Diverged {
            members = List.copyOf(members);
        }
    }
}
