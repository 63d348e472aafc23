package io.muster.node.state;

import io.muster.apply.ReleaseTracker;
import io.muster.apply.ReplicatedState;
import io.muster.apply.entry.Applied;
import io.muster.node.call.WriteGate;
import io.muster.node.divergence.DivergenceDetector;
import io.muster.node.events.NoticeHub;
import io.muster.node.standing.ReplicaStanding;
import io.muster.raft.Entry;
import io.muster.raft.EntryId;
import io.muster.raft.EntryKind;
import io.muster.raft.Membership;
import io.muster.raft.Payload;
import io.muster.raft.SnapshotMark;
import io.muster.release.FirstState;
import io.muster.release.LocalRelease;
import io.muster.release.ReleaseLedger;
import io.muster.release.Switch;
import io.muster.spi.CommandHandler;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The state of a group that can switch between releases. It decides when this node serves reads and takes snapshots,
 * and publishes a {@link ReleaseView}. Until the log has a release entry, it behaves like its superclass.
 */
public final class ReleasedState extends GroupStateMachine implements WriteGate {
    /**
     * The component that reacts to changes of the {@code ReleaseView} and explains them. Any thread may call its
     * methods.
     */
    public interface Observer {
        void onChange();

        /** Returns why this node is not ready, starting with an error code, or null. */
        @Nullable
        String unready(boolean quorum);

        /** Returns what needs an operator's attention, starting with an error code, or null. */
        @Nullable
        String warning();

        /** Returns why this node, as leader, must make writes wait, or null. */
        @Nullable
        String whyWritesWait();

        /** Returns whether this node asks for releases, and knows of nothing that prevents the first. */
        boolean expectsFirstRelease();

        /** Returns the name and the label of a release. */
        String describe(long release);
    }

    private final LocalRelease release;
    private final EntryId stored;
    private final AtomicBoolean snapshotDeferred = new AtomicBoolean();
    private @Nullable Observer observer;
    private @Nullable OutcomeFile outcomes;
    private long self;
    private long incarnation;

    // Whether this process has applied its own release announcement. Written under the exclusive lock.
    private boolean announced;
    private boolean confirmed;
    // Whether the state holds more than the snapshot with which this process started.
    private boolean advanced;
    private @Nullable SnapshotMark atSeal;
    // Whether the last switch began before any command and runs no migration, so that subscribers miss nothing.
    private boolean sealedUnused;
    private long opened;
    // Whether the state has changed without events since the application was last told so.
    private boolean missed;
    private Payload encodedMembers = Payload.EMPTY;

    private volatile ReleaseView view = ReleaseView.INITIAL;
    private volatile long lastCommand;
    private volatile long activeProcess;
    private volatile long heldSeal;

    /**
     * Creates the empty state.
     *
     * @param stored the end of the log when this process started
     */
    public ReleasedState(
            String group, CommandHandler handler, NoticeHub notices, LocalRelease release, EntryId stored) {
        super(group, handler, notices, release);
        this.release = release;
        this.stored = stored;
    }

    /** Sets the observer and the identity of this process. Must be called before the first entry is applied. */
    public void observe(Observer listener, long member, long process) {
        observer = listener;
        self = member;
        incarnation = process;
    }

    /** Makes this replica record the outcomes of its entries. Must be called before the first entry is applied. */
    public void recordIn(OutcomeFile file) {
        outcomes = file;
    }

    public LocalRelease release() {
        return release;
    }

    public ReleaseView view() {
        return view;
    }

    /** Returns the index of the last entry that may have changed the application's state, or 0. */
    public long lastCommand() {
        return lastCommand;
    }

    /** Returns the last process of this node that the log shows running the active release, or 0. */
    public long activeProcess() {
        return activeProcess;
    }

    /** Returns whether this process has begun with a log that had at most the initial members. */
    public boolean isNew() {
        return stored.index() <= 1;
    }

    /** Returns whether entries that were in the log at the start have yet to be applied or replaced. */
    public boolean isReplaying() {
        return applied() < stored.index() && term() <= stored.term();
    }

    /**
     * Returns whether changed code may have replayed writes to another state, in a group without a release. The earlier
     * build can still restore the state from the log, so neither a release nor a snapshot at the stop may replace it.
     */
    public boolean hasDoubtfulReplay() {
        DivergenceDetector detector = detector();
        return !hasActiveRelease()
                && (isReplaying() || (detector != null && detector.replay().warning() != null));
    }

    /**
     * Returns this node's standing. A standby counts as disputed while any replica is, because it compares no state
     * itself and its snapshot may have come from that replica.
     */
    @Override
    public ReplicaStanding standing() {
        ReplicaStanding own = super.standing();
        if (view.runsActiveRelease()) {
            return own;
        }
        boolean doubted =
                own.verdict() == ReplicaStanding.Verdict.SOUND && peers().hasDisputedReplica(release.nanoTime());
        return new ReplicaStanding(
                ReplicaStanding.Kind.STANDBY, doubted ? ReplicaStanding.Verdict.DISPUTED : own.verdict());
    }

    @Override
    public boolean isOnStandby(long member) {
        ReleaseLedger ledger = view.ledger();
        // The log lacks the release of a member that has waited for a snapshot since its start.
        return ledger.active() != 0
                && (ledger.releaseOf(member) != ledger.active()
                        || peers().isBehindWithOtherRelease(member, ledger.active(), release.nanoTime()));
    }

    /** Returns whether a switch is under way. */
    public boolean isSwitching() {
        return view.ledger().pending() != null;
    }

    ReleaseTracker tracker() {
        return state().releases();
    }

    /** Makes each {@code Open} entry begin a batch, and holds it back while the base lacks idempotency keys. */
    @Override
    int admitted(List<Entry> entries) {
        Switch pending = tracker().ledger().pending();
        if (pending != null
                && tracker().missingKeys() != 0
                && ReplayInput.sealOpenedBy(entries.getFirst()) == pending.seal()) {
            heldSeal = pending.seal();
            return 0;
        }
        int count = 1;
        while (count < entries.size() && ReplayInput.sealOpenedBy(entries.get(count)) == 0) {
            count++;
        }
        return count;
    }

    /** Returns whether the log shows that another node has ended a switch for which this one lacks keys. */
    public boolean hasOpenedElsewhere(Switch pending) {
        return heldSeal == pending.seal();
    }

    @Override
    public Applied[] apply(List<Entry> entries, Runnable onProgress) {
        tracker().reportProgressTo(onProgress);
        long before = opened;
        Applied[] results = super.apply(entries, onProgress);
        if (opened != before && !(before == 0 && sealedUnused && tracker().runsActiveRelease())) {
            notices().reset(applied());
        }
        return results;
    }

    @Override
    void onApplied(Entry entry, Applied result) {
        ReleaseTracker tracker = tracker();
        if (outcomes != null && tracker.runsActiveRelease() && tracker.ledger().active() != 0) {
            outcomes.add(entry.index(), WriteOutcome.of(entry, result, state(), release.code()));
        }
        if (tracker.lastCommand() == entry.index() && entry.kind() == EntryKind.COMMAND) {
            advanced = true;
            missed |= !tracker.runsActiveRelease();
        } else {
            follow(tracker.ledger());
        }
    }

    private void follow(ReleaseLedger ledger) {
        Switch pending = ledger.pending();
        if (pending == null) {
            atSeal = null;
        } else if (pending.seal() == lastIndex()) {
            atSeal = super.mark();
            sealedUnused = pending.lastCommand() == 0 && release.code().migration() == null;
        }
        ReleaseLedger.Announcement own = ledger.announcements().get(self);
        announced |= own != null && own.incarnation() == incarnation;
        if (own != null && own.release() == ledger.active()) {
            activeProcess = own.incarnation();
        }
        confirmed |= announced && pending == null;
        if (ledger.opened() != opened) {
            // The new release may have migrated the state.
            missed |= opened != 0 || release.code().migration() != null;
            opened = ledger.opened();
            DivergenceDetector detector = detector();
            if (detector != null) {
                detector.onRestored(state().logMillis());
            }
            onReplaced(opened);
        }
    }

    @Override
    void restore(SnapshotMark mark, InputStream in) throws IOException {
        boolean first = applied() == 0 && mark.last().index() <= stored.index();
        lock().lockWrite();
        try {
            super.restore(mark, in);
            advanced |= !first;
            follow(tracker().ledger());
            publish();
            // A handler that has loaded the snapshot has reported that itself.
            missed = false;
            if (!stage().holdsState()) {
                release.code().passed(applied(), true);
            }
        } finally {
            lock().unlockWrite();
        }
    }

    @Override
    void replace(ReplicatedState loaded) {
        // Forgets the seal unless a switch is still pending: the seal may have been in a batch that was discarded.
        atSeal = loaded.releases().ledger().pending() == null ? null : atSeal;
        if (outcomes != null) {
            outcomes.discard();
        }
        super.replace(loaded);
    }

    @Override
    void endBatch(Entry first, Entry end) {
        if (outcomes != null) {
            outcomes.flush();
        }
        if (stage().holdsState()) {
            super.endBatch(first, end);
        }
        if (missed || !stage().holdsState()) {
            release.code().passed(end.index(), missed);
            missed = false;
        }
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // Runs for every batch; these objects are replaced when they change.
    void publish() {
        if (isDirty()) {
            return;
        }
        ReleaseTracker tracker = tracker();
        lastCommand = tracker.lastCommand();
        ReleaseView old = view;
        boolean same = old.ledger() == tracker.ledger()
                && encodedMembers == members()
                && old.runsActiveRelease() == tracker.runsActiveRelease()
                && old.announced() == announced
                && old.confirmed() == confirmed
                && old.base() == tracker.loadedBase()
                && old.trial() == tracker.trial()
                && old.prepared() == tracker.prepared()
                && old.precopyFails() == tracker.precopyFails()
                && old.missingKeys() == tracker.missingKeys();
        if (!same) {
            view = new ReleaseView(
                    tracker.ledger(),
                    encodedMembers == members() ? old.members() : Membership.decode(members()),
                    tracker.runsActiveRelease(),
                    announced,
                    confirmed,
                    tracker.loadedBase(),
                    tracker.trial(),
                    tracker.prepared(),
                    tracker.precopyFails(),
                    tracker.missingKeys());
            encodedMembers = members();
        }
        super.publish();
        if (!same && observer != null) {
            observer.onChange();
        }
    }

    private ReplicaStage stage() {
        ReleaseTracker tracker = tracker();
        return ReplicaStage.of(
                tracker.ledger(),
                tracker.loadedBase() != null,
                tracker.runsActiveRelease(),
                confirmed,
                advanced,
                awaitsFirstState());
    }

    /** Refuses a query unless this node is a replica and its applied commands cannot be dropped any more. */
    @Override
    void checkReadable(boolean local) {
        boolean readable = switch (stage()) {
            case SERVING -> true;
            case OWN_FIRST_STATE -> lastIndex() <= 1 || (local && !firstStatesDiffer());
            case BASE_LOADED, STANDBY, UNCONFIRMED -> false;
        };
        if (!readable) {
            throw new NoLocalStateException();
        }
    }

    private boolean firstStatesDiffer() {
        FirstState first = release.code().firstState();
        return first != null && first.mayDiffer();
    }

    /** Returns whether the state is this node's own first state, which the first release is going to replace. */
    private boolean awaitsFirstState() {
        return tracker().lastCommand() == 0
                && release.code().firstState() != null
                && observer != null
                && observer.expectsFirstRelease();
    }

    @Override
    public boolean isComparable() {
        return super.isComparable()
                && tracker().runsActiveRelease()
                && tracker().ledger().pending() == null
                && !awaitsFirstState();
    }

    /**
     * Returns the snapshot header. During a switch it names the seal, the entry that began the switch, because the
     * state is that of the seal and the chunks after it must stay in the log.
     */
    @Override
    SnapshotMark mark() {
        return Objects.requireNonNullElseGet(atSeal, super::mark);
    }

    /** Returns whether the group is preparing a switch, so that its snapshots must wait. Applier only. */
    static boolean isPreparing(GroupStateMachine state) {
        return state.state().releases().ledger().preparation() != null;
    }

    /** Returns whether a snapshot that is due must be left out, because of a switch or because this is a standby. */
    boolean defersSnapshot() {
        boolean defers = !isComparable() || isPreparing(this);
        if (defers) {
            snapshotDeferred.set(true);
        }
        return defers;
    }

    /** Returns whether a snapshot was left out since the last call. */
    public boolean takeDeferredSnapshot() {
        return snapshotDeferred.getAndSet(false);
    }

    /** Returns the header for the snapshot that a replica takes at shutdown, or null if it must not take one. */
    public @Nullable SnapshotMark markAtStop() {
        return view.runsActiveRelease()
                        && view.base() == null
                        && !isPreparing(this)
                        && !isDiverged()
                        && !isDirty()
                        && !hasDoubtfulReplay()
                        && applied() > 0
                ? mark()
                : null;
    }

    public @Nullable String unready(boolean quorum) {
        return observer == null ? null : observer.unready(quorum);
    }

    /** Returns the name and the label of the active release. */
    public String describeActive() {
        long active = view.ledger().active();
        return observer == null ? ReleaseLedger.name(active) : observer.describe(active);
    }

    public @Nullable String warning() {
        return observer == null ? null : observer.warning();
    }

    @Override
    public @Nullable String whyWritesWait() {
        return observer == null ? null : observer.whyWritesWait();
    }

    @Override
    public boolean hasActiveRelease() {
        return view.ledger().active() != 0;
    }
}
