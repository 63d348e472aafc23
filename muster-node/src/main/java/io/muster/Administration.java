package io.muster;

import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Changes the membership, the leaders and the groups of the cluster. Any member accepts these calls; the leader
 * executes them.
 *
 * <p>Each call blocks until the requested state is reached, and does nothing if it already is. A call that times out
 * during the change has the outcome {@link Outcome#UNKNOWN} and can simply be repeated. Changes run one at a time: a
 * call waits for a change in progress to finish. This interface is thread-safe.
 */
public interface Administration {
    /** {@return the current labels of this node} */
    Set<String> labels();

    /**
     * Replaces the labels of this node until it stops. This needs no quorum. Reachable members learn of the change
     * within a second, and emit {@link ClusterEvent.MemberUpdated}.
     *
     * @param labels all labels, under the rules of {@code muster.node.labels}
     * @throws IllegalArgumentException if a label is not valid; nothing has changed then
     */
    void setLabels(Collection<String> labels);

    /**
     * Changes the membership of all groups of this node, in one step per group. Shards that are {@linkplain #place
     * placed} on specific nodes are adjusted separately, by automatic placement. A running node that still holds such a
     * shard cannot be removed.
     *
     * @param changes the changes, at most one per node
     * @param timeout the maximum time to wait
     * @throws MembershipException if the change is rejected or does not finish in time
     * @throws MusterException if no leader is reachable
     */
    void change(List<MemberChange> changes, Duration timeout);

    /**
     * Adds a node as a learner. It is promoted to voter once it has caught up; this method does not wait for that. An
     * existing member keeps its role; use {@link #promote} to make a learner a voter.
     *
     * @param id the node id; the node may be started before or after this call
     * @param address the advertised {@code host:port} of the node
     * @param timeout the maximum time to wait
     * @throws MembershipException as for {@link #change}
     */
    default void add(String id, String address, Duration timeout) {
        change(List.of(MemberChange.add(id, address)), timeout);
    }

    /**
     * Promotes a learner to voter once it has caught up.
     *
     * @param id id of the node
     * @param timeout the maximum time to wait, including the time to catch up
     * @throws MembershipException as for {@link #change}
     */
    default void promote(String id, Duration timeout) {
        change(List.of(MemberChange.promote(id)), timeout);
    }

    /**
     * Demotes a voter to learner. The member still receives the log.
     *
     * @param id id of the node
     * @param timeout the maximum time to wait
     * @throws MembershipException as for {@link #change}
     */
    default void demote(String id, Duration timeout) {
        change(List.of(MemberChange.demote(id)), timeout);
    }

    /**
     * Removes a member, which may be the leader or this node.
     *
     * @param id id of the node
     * @param timeout the maximum time to wait
     * @throws MembershipException as for {@link #change}
     */
    default void remove(String id, Duration timeout) {
        change(List.of(MemberChange.remove(id)), timeout);
    }

    /**
     * Replaces a member with a new node. The new node first catches up, and then becomes a voter in the same step that
     * removes the old member. The number of voters therefore stays constant, unless the new node has joined on its own
     * with {@code muster.role=voter}, in which case it may be promoted earlier.
     *
     * @param old the id of the member to remove
     * @param id the id of the new node, which must be running
     * @param address the advertised {@code host:port} of the node
     * @param timeout the maximum time to wait, including the time to catch up
     * @throws MembershipException as for {@link #change}
     */
    void replace(String old, String id, String address, Duration timeout);

    /**
     * Transfers the leadership of a group to a voter. Writes wait during the transfer, usually for a few milliseconds.
     *
     * @param group name of the group
     * @param id id of the next leader
     * @param timeout the maximum time to wait
     * @throws MembershipException if the target cannot lead or does not become leader in time
     * @throws IllegalArgumentException if this node has no such group
     */
    void transfer(String group, String id, Duration timeout);

    /**
     * Transfers the leadership of a group to the most suitable other voter.
     *
     * @param group name of the group
     * @param timeout the maximum time to wait
     * @throws MembershipException if no other node can lead, or the leader does not change in time
     * @throws IllegalArgumentException if this node has no such group
     */
    void stepDown(String group, Duration timeout);

    /**
     * Replaces the state of all other replicas of a group with that of one replica, and saves it in a snapshot on each.
     * Use it when replicas have diverged and are not repaired automatically. Writes continue meanwhile. The other
     * states are lost for good. A call that has failed can be repeated.
     *
     * @param group the name of the group
     * @param id the node whose state is right
     * @param timeout the maximum time to wait
     * @throws ServiceException if the node has no replica, a replica cannot be reached or runs another build, or the
     *     time runs out
     */
    void adoptState(String group, String id, Duration timeout);

    /**
     * Voids the write at which a group has stopped, because it threw an {@link Error} or does not return. No replica
     * applies the write, and its call fails. A group does this by itself if it is certain that no member has applied
     * the write. This method does not wait for that certainty: if an absent member or an earlier process has answered
     * the write, then an acknowledged write is lost, and the later ones run without it. A call can be repeated.
     *
     * @param group the name of the group
     * @param index the log index of the write, which the status names
     * @param timeout the maximum time to wait
     * @throws ServiceException if no replica has stopped at the index, a reachable one has applied the write, or the
     *     time runs out
     */
    void voidWrite(String group, long index, Duration timeout);

    /**
     * Creates a group on all members, including those that are down or join later. Does nothing if a group with the
     * same name and kind exists. Reusing the name of a deleted group creates a new, empty group.
     *
     * @param name the group name, matching {@code [a-z][a-z0-9-]{0,62}}; not the name of a group declared at startup
     * @param kind the name under which the group's state machine factory was registered with {@link
     *     MusterNode.Builder#kind}
     * @param timeout the maximum time to wait
     * @return the group on this node; calls to it wait until its first leader is elected
     * @throws GroupException if the group cannot be created or does not start on this node in time
     * @throws IllegalArgumentException if the name is invalid or this node does not know the kind
     * @throws MusterException if no leader is reachable
     */
    Group createGroup(String name, String kind, Duration timeout);

    /**
     * Deletes a group created by {@link #createGroup}, with all its data, on all members. After this method returns, no
     * member can serve a write or a linearizable read for the group. Does nothing if the group does not exist.
     *
     * @param name the group name
     * @param timeout the maximum time to wait
     * @throws GroupException if the group cannot be deleted, or a majority of its members does not delete it in time
     * @throws MusterException if no leader is reachable
     */
    void deleteGroup(String name, Duration timeout);

    /**
     * Moves a shard (a Raft group that holds part of a service's data) to exactly the given nodes while it keeps
     * serving. New nodes first catch up as learners. One joint configuration change then makes them voters and removes
     * the other nodes, which discard their copies. Automatic shard placement also calls this method, and later undoes a
     * manual move that violates its placement rules.
     *
     * @param group the name of a shard, such as {@code muster-shard-3}
     * @param nodes the ids of members that are not witnesses; at least one
     * @param timeout the maximum time to wait, including the time to catch up
     * @throws MembershipException if {@code muster.placement.enabled} is not set on all members, the group is no shard,
     *     a node is unsuitable, or the move does not finish in time
     * @throws IllegalArgumentException if this node has no such group
     */
    void place(String group, Set<String> nodes, Duration timeout);

    /**
     * Takes a snapshot of a group on this node and waits until it is durable. It includes every write that was
     * acknowledged before the call. If the last snapshot already does, no new one is taken.
     *
     * @param group the group name
     * @param timeout the maximum time to wait
     * @throws BackupException if the group cannot be snapshotted here, or the snapshot fails or is late
     * @throws IllegalArgumentException if this node has no such group
     * @throws MusterException if no leader is reachable
     */
    void snapshot(String group, Duration timeout);

    /**
     * Writes a backup of all groups as of one instant. Any member except a witness can do this.
     *
     * <p>The backup holds every write that was acknowledged before the call. With each write it also holds all writes,
     * in any group, that were acknowledged or read before that write was submitted. New writes pause for a few round
     * trips, but not while the snapshots are written or streamed. All snapshots are complete before the first byte.
     *
     * @param out the destination; flushed and not closed. Discard its content if this method throws
     * @param timeout the maximum time to wait for the snapshots; it does not limit the writing to {@code out}
     * @return the description of the backup
     * @throws BackupException if a group cannot be snapshotted here, a snapshot fails or is late, or {@code out} fails
     * @throws MusterException if a group has no reachable leader
     */
    Backup backup(OutputStream out, Duration timeout);

    /**
     * Writes a {@linkplain #backup(OutputStream, Duration) backup} with a description in its manifest.
     *
     * @param out the destination; flushed and not closed. Discard its content if this method throws
     * @param description one line of at most 1,000 characters, which is not encrypted
     * @param timeout the maximum time to wait for the snapshots
     * @return the manifest of the backup
     * @throws BackupException if the backup fails
     * @throws MusterException if a group has no reachable leader
     */
    Backup backup(OutputStream out, String description, Duration timeout);

    /**
     * Writes a {@linkplain #backup(OutputStream, Duration) backup} into a directory, and then deletes the oldest ones.
     * The file is named like {@code muster-20260131T020000.000Z.backup} once it is complete and durable. Only the
     * backups of this cluster count. Those from before an empty start, a restore or a forced recovery stay.
     *
     * @param directory created if missing
     * @param keep how many backups remain, including the new one; at least 1
     * @param timeout the maximum time to wait for the snapshots
     * @return the new file
     * @throws BackupException if the backup fails; no older backup is deleted then
     * @throws MusterException if a group has no reachable leader
     */
    default Path backup(Path directory, int keep, Duration timeout) {
        return BackupFiles.write(directory, keep, out -> backup(out, timeout));
    }

    /**
     * Takes a {@linkplain #snapshot snapshot} of a group, and removes all entries that it includes from this node's
     * log. A member that still needs those entries from this node fetches the snapshot instead.
     *
     * @param group the group name
     * @param timeout the maximum time to wait
     * @return the index at which the log now begins
     * @throws BackupException if the group cannot be snapshotted here, or the snapshot fails or is late
     * @throws IllegalArgumentException if this node has no such group
     * @throws MusterException if no leader is reachable
     */
    long compact(String group, Duration timeout);

    /**
     * Reads entries of this node's log for diagnosis. This needs no quorum. A page ends early after about 1 MiB.
     *
     * @param group the group name
     * @param from the first index, or 0 for the last {@code limit} entries; compacted entries are skipped
     * @param limit the maximum number of entries, 1 to 1,000
     * @param timeout the maximum time to wait
     * @return the entries and the extent of the log
     * @throws IllegalArgumentException if this node has no such group, or a number is out of range
     * @throws MusterException if this node holds no replica of the group, or does not answer in time
     */
    LogPage log(String group, long from, int limit, Duration timeout);

    /**
     * Shows an excerpt of this node's replica for diagnosis. This needs no quorum, so the state may be stale.
     *
     * @param group the group name
     * @param prefix selects the fields whose names begin with it, such as {@code Stock.items}; empty for all
     * @param limit the maximum number of elements of each collection, 1 to 1,000
     * @param timeout the maximum time to wait
     * @return the excerpt
     * @throws IllegalArgumentException if this node has no such group, or the limit is out of range
     * @throws MusterException if this node cannot show the state, or does not answer in time
     */
    StateExcerpt state(String group, String prefix, int limit, Duration timeout);

    /**
     * Publishes a {@link ClusterEvent.Custom} to this node's listeners, management API and alert webhook, without
     * waiting for them. The event is neither stored nor replicated.
     *
     * @param name the name of the event
     * @param fields its details, which every monitor can read
     * @throws IllegalArgumentException if the event exceeds the limits of {@link ClusterEvent.Custom}
     */
    void publishEvent(String name, Map<String, String> fields);

    /**
     * Consecutive entries of one node's log.
     *
     * @param firstIndex the index at which the log begins; above {@code lastIndex} if it is empty
     * @param lastIndex the index at which it ends
     * @param commitIndex the highest index known to be committed; later entries may still be replaced
     * @param entries the entries, in order
     */
    record LogPage(long firstIndex, long lastIndex, long commitIndex, List<LogEntry> entries) {
        /** Creates a page with an unmodifiable copy of {@code entries}. */
        public LogPage {
            entries = List.copyOf(entries);
        }
    }

    /**
     * An entry of the log.
     *
     * @param index its index
     * @param term its term
     * @param kind {@code COMMAND}, {@code CONFIG}, {@code NOOP} or {@code SESSION}
     * @param bytes the size of its payload
     * @param json an excerpt of its content as a JSON object, with {@link Sensitive} values masked
     */
    record LogEntry(long index, long term, String kind, int bytes, String json) {}

    /**
     * An excerpt of a replica's state.
     *
     * @param appliedIndex the last entry that the state includes
     * @param json its fields as a JSON object, with {@link Sensitive} values masked
     */
    record StateExcerpt(long appliedIndex, String json) {}

    /**
     * Returns the releases of the application in a group, without blocking.
     *
     * @param group the group name
     * @return the status; empty unless {@code muster.release} covers the group, and on a witness
     * @throws GroupException if there is no such group
     */
    Optional<ReleaseStatus> release(String group);

    /**
     * Lets a switch between releases begin that waits because its pause may outlast {@code muster.write.timeout}. This
     * method does not wait for the switch.
     *
     * @param group the group name
     * @param timeout the maximum time to wait
     * @throws ServiceException if no switch is due
     */
    void switchRelease(String group, Duration timeout);

    /**
     * Lets a release take the state although it has no place for some stored values, which the switch then discards.
     * {@link ReleaseStatus#warning} names them. The consent covers only the fields that the nodes have listed, so a
     * further loss stops the switch again. Take a backup first.
     *
     * <p>If {@link #forceRelease} has listed dropped or changed writes on this node, this method accepts exactly that
     * list instead, until the node stops.
     *
     * @param group the group name
     * @param timeout the maximum time to wait
     * @throws ServiceException if no release has failed its trial for that reason, and no such list exists
     */
    void acceptLoss(String group, Duration timeout);

    /**
     * Ends a switch that waits for a node of the active release. This node applies the writes after its snapshot with
     * its own code to a copy of the state, and compares their results with those that the members have recorded. It
     * counts a call once more, under a prefixed name, in these cases:
     *
     * <ul>
     *   <li>{@code "dropped: "}: the call is not applied, because this code does not know it, or because it had failed
     *       and such a call would now succeed. Lost values and a switch that no snapshot covers are listed so too.
     *   <li>{@code "changed: "}: its result or exception differs.
     *   <li>{@code "unchecked: "}: no result is recorded, or the write has none and its code may have changed.
     * </ul>
     *
     * <p>The first two need {@link #acceptLoss} on this node. Equal results do not prove equal effects on the state.
     *
     * @param group the group name
     * @param dryRun whether to discard the copy, and only list the writes
     * @param timeout the maximum time to wait
     * @return how often each write is applied again, by its name; and the prefixed counts
     * @throws ServiceException if no switch waits, this node does not run the next release, or a loss is not accepted
     */
    SortedMap<String, Long> forceRelease(String group, boolean dryRun, Duration timeout);

    /**
     * The releases of the application in one group, as far as one node has applied the log. A release is the code of
     * the group's state, and is named by a hash of it. Only nodes that run the active release apply writes.
     *
     * @param group the name of the group
     * @param active the active release, or null until the first one has opened
     * @param openedIndex the log index at which it opened, or 0
     * @param next the release to which a switch is due or under way, or null
     * @param progress what a switch that is under way does now, in words; null unless writes are paused for one
     * @param warning what needs an operator, with its error code and the command that ends the wait; or null
     * @param nodes the members that keep state, ordered by id
     */
    record ReleaseStatus(
            String group,
            @Nullable String active,
            long openedIndex,
            @Nullable String next,
            @Nullable String progress,
            @Nullable String warning,
            List<Node> nodes) {

        /**
         * The release of one member. A member that is down is shown as it last ran.
         *
         * @param id the node id
         * @param release its release, or null if it has not logged one
         * @param standby whether it runs another release than the active one, and so sends its calls to other nodes
         * @param problem why its release cannot take the state, or null
         */
        public record Node(
                String id,
                @Nullable String release,
                boolean standby,
                @Nullable String problem) {}

        /** Creates an instance with an unmodifiable copy of {@code nodes}. */
        public ReleaseStatus {
            nodes = List.copyOf(nodes);
        }
    }
}
