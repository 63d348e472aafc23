package io.muster.node.voiding;

import io.muster.apply.VoidDecision;
import io.muster.apply.entry.VoidEntry;
import io.muster.node.peer.MemberInfo;
import io.muster.node.state.GroupStateMachine;
import io.muster.raft.Entry;
import io.muster.raft.EntryId;
import io.muster.raft.EntryKind;
import io.muster.raft.Membership;
import io.muster.raft.Payload;
import io.muster.raft.SnapshotMark;
import io.muster.raft.Status;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads ahead in the committed log of a stopped group. It finds the entry that voids a write, the members that the
 * group has had since that write, and the writes that repeat it. Confined to its {@link StopRecovery}.
 */
final class LogScan {

    private final GroupStateMachine state;
    private final GuardedGroup group;
    private final long write;
    private final Map<String, MemberInfo> holders = new TreeMap<>();
    private final List<Long> repeats = new ArrayList<>();
    private @Nullable CompletableFuture<List<Entry>> page;
    private @Nullable VoidDecision decision;
    private long next;
    private long term;
    private long configuration;
    private final long committed;

    /**
     * Prepares to read the entries that the group has not applied.
     *
     * @param members the membership at the applied index {@code applied}, or empty
     */
    LogScan(GuardedGroup group, long write, long applied, Payload members) {
        this.group = group;
        this.state = group.state();
        this.write = write;
        this.committed = group.local().status().commit();
        this.next = Math.min(applied + 1, write);
        if (members.size() > 0) {
            addHolders(members);
        }
    }

    private void addHolders(Payload members) {
        // Keeps each member's earliest directory id. A member that has another one now has lost what it applied.
        group.holders(Membership.decode(members)).forEach(each -> holders.putIfAbsent(each.id(), each));
    }

    /** Processes the page of log entries that has been read, if any, and requests the next page. */
    void step(Runnable wake) {
        if (page != null && page.isDone()) {
            page.resultNow().forEach(this::take);
            page = null;
        }
        Status status = group.local().status();
        long last = Math.min(status.commit(), status.durable());
        SnapshotMark snapshot = group.newestSnapshot();
        if (page == null
                && snapshot != null
                && next <= snapshot.last().index()
                && snapshot.last().index() < write) {
            // Skips to the end of the snapshot, because the log may have been compacted up to it.
            next = snapshot.last().index() + 1;
            configuration = 0;
            holders.clear();
            addHolders(snapshot.members());
        }
        if (page == null && decision == null && next <= last) {
            page = group.read(next, last);
            var _ = page.thenAccept(entries -> {
                if (!entries.isEmpty()) {
                    wake.run();
                }
            });
        }
    }

    private void take(Entry entry) {
        next = entry.index() + 1;
        term = entry.term();
        VoidDecision found = VoidDecision.of(entry);
        if (found != null && found.content().first() == write) {
            decision = found;
        } else if (entry.kind() == EntryKind.CONFIG) {
            configuration = entry.index();
            if (entry.index() < write) {
                holders.clear();
            }
            addHolders(entry.payload());
        } else if (entry.kind() == EntryKind.COMMAND
                && entry.index() > write
                && repeats.size() < VoidEntry.INDEXES_MAX - 1
                && group.gate().repeats().refusal(null, entry.payload()) != null) {
            repeats.add(entry.index());
        }
    }

    /** Returns a scan that reads the same entries again. */
    LogScan again() {
        return new LogScan(group, write, state.applied(), Payload.EMPTY);
    }

    /** Returns the committed decision that voids the write, or null if none has been read. */
    @Nullable
    VoidDecision decision() {
        return decision;
    }

    /** Returns whether every entry that an earlier leader can have committed has been read. */
    boolean hasReached(long currentTerm) {
        return term == currentTerm;
    }

    /** Returns whether every entry has been read that was committed when this scan began. */
    boolean hasCaughtUp() {
        return next > committed;
    }

    /** Returns the last entry that has been read. */
    EntryId position() {
        return new EntryId(next - 1, term);
    }

    /** Returns whether the configuration at an index is among the entries read, or precedes them and the write. */
    boolean knowsConfiguration(long index) {
        return index == configuration || (configuration == 0 && index < write && index < next);
    }

    /** Returns each member that has held the state since the write. */
    Collection<MemberInfo> holders() {
        return List.copyOf(holders.values());
    }

    /** Returns the id of the data directory with which this node was a member at the write, or 0. */
    long ownDirectoryId() {
        MemberInfo own = holders.get(group.node().config().node().id());
        return own == null ? 0 : own.directoryId();
    }

    /** Returns the index of the write and those of its later repetitions, which the leader would now refuse. */
    List<Long> withRepeats() {
        return Stream.concat(Stream.of(write), repeats.stream()).toList();
    }
}
