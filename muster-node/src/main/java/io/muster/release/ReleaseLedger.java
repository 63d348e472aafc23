package io.muster.release;

import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.type.FieldKeeping;
import io.muster.raft.EntryId;
import io.muster.raft.Membership;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the log of a group says about releases, up to one index. It is the same on replicas and standbys, except for
 * {@link #consents}. A published instance never changes; each transition returns a copy, or the same object if the
 * entry has no effect.
 */
public final class ReleaseLedger {

    /** The ledger of a group whose log has no release entry. */
    public static final ReleaseLedger EMPTY = new ReleaseLedger();

    private static final int CONSENTS_MAX = 128;

    private long active;
    private long opened;
    private long resolved;
    private long aborts;
    private String abortReason = "";
    private long approved;
    private long lossAccepted;
    // Null if the consent has come from a snapshot, whose format has no place for these texts.
    private @Nullable List<String> consents = List.of();
    private long lastConfiguration;
    private EntryId recovery = EntryId.ZERO;
    private SortedMap<Long, Announcement> announcements = Collections.emptySortedMap();
    private @Nullable Switch pending;
    private @Nullable Preparation preparation;

    /**
     * The latest {@link ReleaseEntry.Announce} of a member.
     *
     * @param since the index from which the member has run this release
     */
    public record Announcement(long release, long since, long incarnation, String problem) {}

    private ReleaseLedger() {}

    private ReleaseLedger copy() {
        ReleaseLedger next = new ReleaseLedger();
        next.active = active;
        next.opened = opened;
        next.resolved = resolved;
        next.aborts = aborts;
        next.abortReason = abortReason;
        next.approved = approved;
        next.lossAccepted = lossAccepted;
        next.consents = consents;
        next.lastConfiguration = lastConfiguration;
        next.recovery = recovery;
        next.announcements = announcements;
        next.pending = pending;
        next.preparation = preparation;
        return next;
    }

    /** Returns the text by which operators know a release. */
    public static String name(long release) {
        return "%012x".formatted(release);
    }

    /** Returns how far the log has come in a switch. */
    public SwitchStage stage() {
        if (pending != null) {
            boolean first = pending.first().isComplete();
            if (pending.base().isComplete()) {
                return first ? SwitchStage.HAS_BOTH : SwitchStage.HAS_BASE;
            }
            return first ? SwitchStage.HAS_FIRST : SwitchStage.SEALED;
        }
        if (preparation != null) {
            return preparation.precopy().isComplete() ? SwitchStage.PREPARED : SwitchStage.PREPARING;
        }
        if (active != 0) {
            return SwitchStage.ACTIVE;
        }
        return resolved == 0 ? SwitchStage.NONE : SwitchStage.UNOPENED;
    }

    /** Returns whether no switch has ever begun. */
    public boolean isEmpty() {
        return stage() == SwitchStage.NONE;
    }

    /** Returns the active release, or 0 if none has opened. */
    public long active() {
        return active;
    }

    /** Returns the index at which the active release opened, or 0. */
    public long opened() {
        return opened;
    }

    /** Returns the index at which the last switch ended, or 0. */
    public long resolved() {
        return resolved;
    }

    /** Returns the number of switches that were aborted since the active release opened. */
    public long aborts() {
        return aborts;
    }

    /** Returns why the last switch was aborted, or an empty string if it was not. */
    public String abortReason() {
        return abortReason;
    }

    /** Returns whether an operator has let the switch to a release begin, whatever its pause. */
    public boolean isApproved(long release) {
        return approved == release;
    }

    /** Returns whether an operator has let a release discard values. */
    public boolean acceptsLossBy(long release) {
        return lossAccepted == release;
    }

    /**
     * Returns the problems that the nodes of a release had announced at each consent that this node has read from the
     * log. They guide what this node proposes, and never the effect of an entry.
     */
    public List<String> consents(long release) {
        return acceptsLossBy(release) && consents != null ? consents : List.of();
    }

    /** Returns whether a release has a consent of which only other nodes can know what it covers. */
    public boolean hasUnknownConsent(long release) {
        return acceptsLossBy(release) && consents == null;
    }

    /** Returns the entry of the last forced recovery since the first seal, or {@link EntryId#ZERO}. */
    public EntryId recovery() {
        return recovery;
    }

    /** Returns the latest announcement of each member, by node key. */
    public SortedMap<Long, Announcement> announcements() {
        return announcements;
    }

    /** Returns the switch that is under way, or null. */
    public @Nullable Switch pending() {
        return pending;
    }

    /** Returns the preparation that is under way, or whose precopy the pending switch uses, or null. */
    public @Nullable Preparation preparation() {
        return preparation;
    }

    /** Returns the release that a member last announced, or the active release if it has announced none. */
    public long releaseOf(long member) {
        Announcement known = announcements.get(member);
        return known == null ? active : known.release;
    }

    /**
     * Returns the release that should be active: the one that a majority of the voters run, or else the one to which a
     * voter changed most recently. The choice does not depend on which release is active, so one switch never triggers
     * another.
     *
     * @param voters the voters that keep state
     */
    public long desired(Collection<Long> voters) {
        for (long voter : voters) {
            long release = releaseOf(voter);
            if (2 * voters.stream().filter(each -> releaseOf(each) == release).count() > voters.size()) {
                return release;
            }
        }
        return announcements.entrySet().stream()
                .filter(each -> voters.contains(each.getKey()))
                .map(Map.Entry::getValue)
                .max(Comparator.comparingLong(Announcement::since))
                .map(Announcement::release)
                .orElse(active);
    }

    /**
     * Returns whether a snapshot can be the base of the pending switch. It can if it covers every command. It also can
     * if every node that may have been a replica has reported that it applied no later one. No caller has then seen the
     * later commands, so the switch may drop them.
     *
     * @param snapshot the index of the snapshot
     * @param holders the members that keep state
     */
    public boolean acceptsBase(long snapshot, Collection<Long> holders) {
        Switch open = pending;
        if (open == null || opened == 0 || snapshot < opened || snapshot > open.seal()) {
            return false;
        }
        if (snapshot >= open.lastCommand()) {
            return true;
        }
        // A member that has left since the snapshot, or has lost its disk, cannot report what it applied.
        return lastConfiguration <= snapshot
                && open.reports().keySet().containsAll(holders)
                && open.reports().keySet().containsAll(announcements.keySet())
                && open.reports().values().stream().allMatch(index -> index <= snapshot);
    }

    /** Returns the ledger after a configuration entry. */
    public ReleaseLedger afterConfiguration(long index, Membership members) {
        ReleaseLedger next = copy();
        SortedMap<Long, Announcement> kept = new TreeMap<>(announcements);
        kept.keySet().removeIf(key -> members.member(key) == null);
        next.announcements = Collections.unmodifiableSortedMap(kept);
        next.lastConfiguration = index;
        return next;
    }

    /** Returns the ledger after the entry of a forced recovery. */
    public ReleaseLedger afterRecovery(EntryId entry) {
        ReleaseLedger next = copy();
        next.recovery = entry;
        return next;
    }

    /**
     * Returns the ledger after a release entry.
     *
     * @param millis the leader's time in the entry
     * @param lastCommand the index of the last command that was not skipped
     */
    public ReleaseLedger after(ReleaseEntry entry, long index, long millis, long lastCommand) {
        Switch open = pending;
        ReleaseLedger next = copy();
        switch (entry) {
            case ReleaseEntry.Seal seal
            when open == null && seal.after() == resolved && isOther(seal.target()) ->
                next.seal(seal, index, millis, lastCommand);
            case ReleaseEntry.Announce announce when !isEmpty() -> next.announce(announce, index);
            case ReleaseEntry.Report report
            when open != null && report.seal() == open.seal() -> next.pending = open.with(report);
            case ReleaseEntry.Chunk chunk
            when open != null && chunk.seal() == open.seal() ->
                next.pending = open.with(open.base().after(chunk));
            case ReleaseEntry.Chunk chunk
            when open != null && chunk.seal() == open.firstIndex() ->
                next.pending = open.withFirst(open.first().after(chunk));
            case ReleaseEntry.Open(long seal)
            when open != null && seal == open.seal() && stage().hasBase() -> next.open(open.target(), index);
            case ReleaseEntry.Abort abort
            when open != null && abort.seal() == open.seal() -> {
                next.pending = null;
                next.preparation = null;
                next.resolved = index;
                next.aborts++;
                next.abortReason = abort.reason();
                // No node may know the consent any more, so this one stops relying on the others.
                next.consents = consents(lossAccepted);
            }
            case ReleaseEntry.Approve(long release) when !isEmpty() && isOther(release) -> next.approved = release;
            case ReleaseEntry.AcceptLoss(long release) when !isEmpty() && isOther(release) -> next.acceptLoss(release);
            default -> {
                next.preparation = open == null ? preparationAfter(entry, index) : preparation;
                return Objects.equals(next.preparation, preparation) ? this : next;
            }
        }
        return next;
    }

    /**
     * Returns the preparation after an entry. Versions of Muster without precopies ignore the entries of a preparation,
     * so these entries must not change any other part of the ledger.
     */
    private @Nullable Preparation preparationAfter(ReleaseEntry entry, long index) {
        Preparation open = preparation;
        return switch (entry) {
            case ReleaseEntry.Prepare prepare
            when stage() == SwitchStage.ACTIVE && prepare.after() == resolved && isOther(prepare.target()) ->
                new Preparation(index, prepare.target(), prepare.patienceMillis(), prepare.keeping(), Switch.Base.NONE);
            case ReleaseEntry.Chunk chunk when open != null && chunk.seal() == open.index() -> open.after(chunk);
            case ReleaseEntry.Abort abort when open != null && abort.seal() == open.index() -> null;
            default -> open;
        };
    }

    private void seal(ReleaseEntry.Seal seal, long index, long millis, long lastCommand) {
        pending = new Switch(
                index,
                millis,
                seal.target(),
                seal.patienceMillis(),
                seal.keeping(),
                lastCommand,
                Collections.emptySortedMap(),
                Switch.Base.NONE,
                Switch.Base.NONE);
        if (preparation != null
                && (preparation.target() != seal.target()
                        || !preparation.keeping().equals(seal.keeping())
                        || !preparation.precopy().isComplete())) {
            preparation = null;
        }
    }

    private void acceptLoss(long release) {
        String listed = announcements.values().stream()
                .filter(each -> each.release == release && each.problem.startsWith(Trial.LOSS))
                .map(Announcement::problem)
                .collect(Collectors.joining("\n"));
        consents = Stream.concat(Stream.of(listed), consents(release).stream())
                .limit(CONSENTS_MAX)
                .toList();
        lossAccepted = release;
    }

    private boolean isOther(long release) {
        return release != 0 && release != active;
    }

    private void open(long target, long index) {
        active = target;
        opened = index;
        resolved = index;
        pending = null;
        preparation = null;
        aborts = 0;
        abortReason = "";
        // An operator's consent holds for the state that the operator knew, not for a later deployment.
        approved = 0;
        lossAccepted = 0;
    }

    private void announce(ReleaseEntry.Announce entry, long index) {
        Announcement old = announcements.get(entry.member());
        if (old == null && announcements.size() >= 2 * Membership.MEMBERS_MAX) {
            return;
        }
        long since = old != null && old.release == entry.release() ? old.since : index;
        SortedMap<Long, Announcement> next = new TreeMap<>(announcements);
        next.put(entry.member(), new Announcement(entry.release(), since, entry.incarnation(), entry.problem()));
        announcements = Collections.unmodifiableSortedMap(next);
        if (next.values().stream().noneMatch(each -> each.release == lossAccepted)) {
            lossAccepted = 0;
        }
    }

    /** Writes this ledger to a snapshot. A pending switch must be at its seal, before any report or chunk. */
    public void write(Packer out) {
        for (long number : new long[] {
            active,
            opened,
            resolved,
            aborts,
            approved,
            lossAccepted,
            lastConfiguration,
            recovery.index(),
            recovery.term()
        }) {
            out.integer(number);
        }
        out.string(abortReason);
        out.integer(announcements.size());
        announcements.forEach((member, each) -> {
            out.integer(member);
            out.integer(each.release);
            out.integer(each.since);
            out.integer(each.incarnation);
            out.string(each.problem);
        });
        Switch open = pending;
        out.bool(open != null);
        if (open != null) {
            out.integer(open.seal());
            out.integer(open.millis());
            out.integer(open.target());
            out.integer(
                    ReleaseEntry.marked(open.patienceMillis(), open.keeping().keeps()));
            out.integer(ReleaseEntry.marked(
                    open.lastCommand(), !open.keeping().omitted().isEmpty()));
            open.keeping().writeOmitted(out);
        }
    }

    /** Reads what {@link #write} wrote. */
    public static ReleaseLedger read(Unpacker in) {
        ReleaseLedger ledger = new ReleaseLedger();
        ledger.active = in.integer();
        ledger.opened = in.integer();
        ledger.resolved = in.integer();
        ledger.aborts = in.integer();
        ledger.approved = in.integer();
        ledger.lossAccepted = in.integer();
        ledger.consents = null;
        ledger.lastConfiguration = in.integer();
        ledger.recovery = new EntryId(in.integer(), in.integer());
        ledger.abortReason = in.string();
        SortedMap<Long, Announcement> members = new TreeMap<>();
        for (int left = in.integer(0, 2 * Membership.MEMBERS_MAX); left > 0; left--) {
            members.put(in.integer(), new Announcement(in.integer(), in.integer(), in.integer(), in.string()));
        }
        ledger.announcements = Collections.unmodifiableSortedMap(members);
        if (in.bool()) {
            long seal = in.integer();
            long millis = in.integer();
            long target = in.integer();
            long marked = in.integer();
            long lastCommand = in.integer();
            ledger.pending = new Switch(
                    seal,
                    millis,
                    target,
                    ReleaseEntry.marked(marked, marked < 0),
                    FieldKeeping.read(marked < 0, lastCommand < 0, in),
                    ReleaseEntry.marked(lastCommand, lastCommand < 0),
                    Collections.emptySortedMap(),
                    Switch.Base.NONE,
                    Switch.Base.NONE);
        }
        return ledger;
    }
}
