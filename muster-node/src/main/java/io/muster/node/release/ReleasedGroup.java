package io.muster.node.release;

import io.muster.Preset;
import io.muster.apply.entry.Envelope;
import io.muster.heap.HeapBudget;
import io.muster.node.groups.GroupAccess;
import io.muster.node.groups.LocalGroup;
import io.muster.node.groups.NodeAccess;
import io.muster.node.peer.MemberInfo;
import io.muster.node.standing.ReplicaStanding;
import io.muster.node.state.OutcomeFile;
import io.muster.node.state.ReleaseTasks;
import io.muster.node.state.ReleaseView;
import io.muster.node.state.ReleasedState;
import io.muster.raft.Membership;
import io.muster.release.ReleaseEntry;
import io.muster.release.Trial;
import io.muster.wire.NodeKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One group that can switch between releases. Thread-safe. */
final class ReleasedGroup extends GroupAccess {
    private final ReleaseTasks tasks;
    private final OutcomeFile outcomes;
    private final boolean asks;
    private final SwitchRoom room = new SwitchRoom(this);

    ReleasedGroup(LocalGroup local, NodeAccess access, ReleaseTasks tasks, OutcomeFile outcomes, boolean asks) {
        super(local, access);
        this.tasks = tasks;
        this.outcomes = outcomes;
        this.asks = asks;
    }

    /** Returns whether this node asks for releases, which it does unless {@code muster.release} is off. */
    boolean asksForReleases() {
        return asks;
    }

    /** Returns whether this node uses the development preset, and so must start without an operator's help. */
    boolean isForDevelopment() {
        return node().config().preset() == Preset.DEVELOPMENT;
    }

    /**
     * Returns why a trial stops this node's release, or null. A rollout needs no new consent for each node that starts
     * later: while a replica serves, such a node leaves the decision to one that knows what was accepted.
     */
    @Nullable
    String problemOf(Trial trial, ReleaseView view) {
        boolean defers = view.ledger().hasUnknownConsent(own())
                && (!view.announced() || !activePeers().isEmpty());
        String problem = state().release().unaccepted(trial, view.ledger()).problem(defers, keepsFields(view));
        return problem != null ? problem : room.problemOf(trial);
    }

    /** Returns whether a switch to this node's release is to keep the fields that it lacks. */
    boolean keepsFields(ReleaseView view) {
        Trial trial = view.trial();
        return view.ledger().active() != 0 && (trial == null || trial.canKeepFields());
    }

    SwitchRoom room() {
        return room;
    }

    HeapBudget heap() {
        return node().metrics().heapBudget();
    }

    OutcomeFile outcomes() {
        return outcomes;
    }

    ReleaseTasks tasks() {
        return tasks;
    }

    @Override
    public ReleasedState state() {
        return tasks.state();
    }

    ReleaseView view() {
        return state().view();
    }

    /** Returns the release that this node runs. */
    long own() {
        return state().release().id();
    }

    /** Sends an entry to the leader. It may be lost, so the caller repeats it until the log shows it. */
    void propose(ReleaseEntry entry) {
        propose(Envelope.release(entry));
    }

    /** Returns the members that keep state, learners included. */
    List<Long> holders(ReleaseView view) {
        return holders(view.members()).stream()
                .map(each -> NodeKey.of(each.id()))
                .toList();
    }

    /** Returns the release that should be active. */
    long desired(ReleaseView view) {
        return view.ledger()
                .desired(holders(view).stream()
                        .filter(view.members().electorate().voters()::contains)
                        .toList());
    }

    /** Returns the other reachable members that run the active release, the leader first. */
    List<Long> activePeers() {
        return peers(each -> !each.isStandby());
    }

    /** Returns whether the state of this node or of a reachable member is in dispute. */
    boolean isDisputed() {
        return state().standing().isDisputed()
                || !peers(ReplicaStanding::isDisputed).isEmpty();
    }

    static String nameOf(ReleaseView view, long key) {
        Membership.Member member = view.members().member(key);
        return member == null
                ? "#" + Long.toHexString(key)
                : MemberInfo.of(member).id();
    }
}
