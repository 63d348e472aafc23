package io.muster.node.loop;

import io.muster.ClusterStatus.Phase;
import io.muster.CommandId;
import io.muster.MusterException;
import io.muster.NotReadyException;
import io.muster.apply.entry.Envelope;
import io.muster.duty.ConfinedTo;
import io.muster.node.call.AppliedCall;
import io.muster.node.call.LoopEvent;
import io.muster.node.call.LoopRequest;
import io.muster.node.call.ReadCall;
import io.muster.node.call.RemoteCall;
import io.muster.node.call.Waiter;
import io.muster.node.call.WriteCall;
import io.muster.node.clock.GroupTimes;
import io.muster.node.events.EventHub;
import io.muster.node.membership.AdminRequest;
import io.muster.node.membership.IdentityFence;
import io.muster.node.membership.MembershipCoordinator;
import io.muster.node.snapshots.SnapshotTask;
import io.muster.node.state.ApplyTask;
import io.muster.node.state.Capture;
import io.muster.node.storage.Generation;
import io.muster.node.storage.GroupIds;
import io.muster.node.storage.LogTask;
import io.muster.node.write.EntryStamp;
import io.muster.node.write.ForwardedWriteReplies;
import io.muster.node.write.ProposalBatcher;
import io.muster.node.write.SessionOpener;
import io.muster.node.write.WriteQueue;
import io.muster.node.write.WriteRouter;
import io.muster.raft.Effect;
import io.muster.raft.Effects;
import io.muster.raft.EntryId;
import io.muster.raft.EntryKind;
import io.muster.raft.Input;
import io.muster.raft.Message;
import io.muster.raft.Payload;
import io.muster.raft.Replica;
import io.muster.raft.ReplicaConfig;
import io.muster.raft.Restored;
import io.muster.raft.Role;
import io.muster.raft.Status;
import io.muster.raft.Write;
import io.muster.wire.Call;
import io.muster.wire.DirectCall;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Drives the Raft replica of one group: passes inputs to it and dispatches its effects.
 *
 * <p>It owns everything that the event loop keeps for the group.
 */
@ConfinedTo("loop")
public final class GroupDriver {

    /**
     * The values with which a group's replica starts.
     *
     * @param seed the first id of reads and forwarded calls, which differs for each incarnation of the node
     * @param spreadTicks the period over which the elections of this node's groups are spread
     */
    public record Start(ReplicaConfig config, Restored restored, long seed, int spreadTicks) {}

    private final GroupContext groupContext;
    private final Start start;
    private final EventHub events;
    private final GroupTimes groupTimes;
    private final GroupOutlets outlets;
    private final ReplicaPlacement placement;
    private final ProposalBatcher proposals;
    private final WriteQueue queue;
    private final WriteRouter calls;
    private final ForwardedWrites forwarded;
    private final WriteOutcomes outcomes;
    private final PendingReads reads;
    private final MembershipCoordinator coordinator;
    private final IdentityFence fence;
    private final GenerationFence generations;
    private final LeadershipTracker leadership;

    private final ReadLeases readLeases = new ReadLeases();
    private final ApplyHandoff handoff;
    private final StateTraffic stateTraffic;
    private final EntryStamp stamp;
    private final SentEntries sent;
    private final VoidProposer voids;
    private final Consumer<Waiter> lost = this::lost;
    private final LongUnaryOperator timeOf;

    // The Raft replica. It and the next three fields are recreated when this node drops its copy of a shard.
    private Replica replica;
    private Effects effects;
    private ReplicaSteps steps;
    private volatile StatusPublisher publisher;

    private volatile CompactionHold hold = (_, retain) -> retain;

    private long now;
    private boolean changed = true;

    private boolean busy;
    /** This group's array index in the {@link GroupScheduler}. */
    int schedulerIndex;

    public GroupDriver(
            GroupContext groupContext, Start start, EventHub events, GroupTimes groupTimes, GroupOutlets outlets) {
        this.groupContext = groupContext;
        this.start = start;
        this.events = events;
        this.groupTimes = groupTimes;
        this.outlets = outlets;
        this.handoff = new ApplyHandoff(groupContext, start.restored(), outlets);
        this.sent = new SentEntries(groupContext);
        this.voids = new VoidProposer(this, sent, groupContext.node().self());
        this.timeOf = outlets::timeOf;

        this.proposals = new ProposalBatcher(this::stamp, this::precedent, this::step);
        this.queue = new WriteQueue(groupContext.node(), groupContext.state(), proposals::waiting);
        this.coordinator = new MembershipCoordinator(
                groupContext.id(), groupContext.node(), this::step, this::status, proposals::batched, start.seed());
        if (GroupIds.isShard(groupContext.name())) {
            // Shards ignore leadership priority, because their leaders are spread by weight.
            coordinator.ignorePriority();
        }
        this.stateTraffic =
                new StateTraffic(groupContext, outlets, () -> published().status(), coordinator.placement());
        SessionOpener sessionOpener =
                groupContext.sessionOpener(() -> placement().knownCommit(status()));
        GroupContext.WriteRules rules = stateTraffic.writeRules();
        this.stamp = rules.stamp();
        this.calls = new WriteRouter(
                groupContext.id(),
                groupContext.node(),
                new WriteRouter.LocalLog(queue, proposals),
                sessionOpener,
                coordinator.placement(),
                rules.admission(),
                start.seed());
        ForwardedWriteReplies answers = new ForwardedWriteReplies(
                groupContext.id(), groupContext.node(), coordinator.placement(), rules.admission());
        this.outcomes = new WriteOutcomes(calls, answers);
        this.reads = new PendingReads(groupContext.node(), start.seed(), this::step, this::reading, readLeases);
        this.placement = new ReplicaPlacement(groupContext, calls, coordinator);
        this.fence = new IdentityFence(
                groupContext.id(),
                groupContext.node().self(),
                groupContext.node().peerAdmission(),
                () -> replica.members(),
                () -> placement.mayVote(replica) && groupContext.mayElect());
        this.generations = new GenerationFence(this::status);
        this.leadership = new LeadershipTracker(groupContext, events, coordinator.placement());
        this.forwarded = new ForwardedWrites(leadership, coordinator, proposals, queue, answers);
        open(start.restored());
        placement.start();
    }

    private void open(Restored restored) {
        replica = new Replica(start.config(), restored, start.spreadTicks());
        effects = new Effects();
        publisher = new StatusPublisher(
                groupContext,
                start.config().timing().heartbeatTicks(),
                events,
                leadership,
                replica.status(),
                restored.hardState().commit());
        steps = new ReplicaSteps(groupContext, start.config(), replica, fence, effects);
    }

    /**
     * Stops passing input to the local Raft replica, in preparation for deleting the replica's log and state. The
     * pending reads of a placed shard fail. Writes by local callers are still forwarded to the leader.
     */
    public void freeze() {
        begin();
        steps.freeze();
        if (placement.placed()) {
            reads.close(placement.notHere());
        }
        publish();
    }

    /** Starts a Raft replica in place of the one that {@link #freeze} stopped, whose log and state were deleted. */
    public void reopen(Restored empty) {
        begin();
        open(empty);
        announced(new Effect.Announce(Role.LEARNER, empty.hardState().term(), 0));
        publish();
    }

    /** Records a shard leader's report of the shard's members. Returns false if it is outdated. */
    public boolean onReport(LeaderReport report) {
        begin();
        changed = true;
        EntryId commit = report.commit();
        return (!Generation.isEstablished(commit.index()) || generations.acceptsLeader(commit.term(), replica.term()))
                && placement.onReport(report, now);
    }

    public GenerationFence generations() {
        return generations;
    }

    public ReplicaPlacement placement() {
        return placement;
    }

    public LogControl log() {
        return new LogControl(this, groupContext.lifetime(), outlets);
    }

    /** Subjects every later compaction to a hold. Thread-safe. */
    public void holdCompactions(CompactionHold by) {
        hold = by;
    }

    public VoidProposer voids() {
        return voids;
    }

    /** Tells the peers if this node's standing has changed, and gives up leadership if the standing requires it. */
    public void checkStanding() {
        groupContext.followLogTime(groupTimes);
        stateTraffic.checkStanding();
    }

    /** Makes old results of idempotency keys shrink, if this node leads and the keys have reached their limit. */
    public void shrinkKeys() {
        byte[] envelope = published().status().role() == Role.LEADER ? stamp.shrinking() : null;
        if (envelope != null) {
            begin();
            proposals.propose(envelope);
        }
    }

    public int id() {
        return groupContext.id();
    }

    /** Returns the log index and term of the group's latest membership configuration entry. */
    public EntryId configuration() {
        return replica.configuration();
    }

    public MembershipCoordinator coordinator() {
        return coordinator;
    }

    /**
     * Submits a request for a membership change or leadership transfer. Refuses the request if the group was deleted
     * while the request was queued for the event loop.
     */
    public void ask(AdminRequest adminRequest, MembershipCoordinator.Answer answer) {
        MusterException gone = groupContext.lifetime().gone(null);
        if (gone == null) {
            coordinator.ask(adminRequest, answer);
        } else {
            answer.accept(gone);
        }
    }

    /** Queues a request for a snapshot of this group. The request fails if this node runs no replica of it. */
    public void capture(Capture capture) {
        if (groupContext.lifetime().over() || !placement.holds()) {
            capture.miss();
        } else {
            outlets.applier(id()).offer(new ApplyTask.Snapshot(id(), groupContext.state(), capture));
        }
    }

    /** Keeps this node, while it leads, from appending new writes until the monotonic time {@code nanos}. */
    public void pauseWritesUntil(long nanos) {
        begin();
        proposals.pauseUntil(nanos);
    }

    public PublishedStatus published() {
        return publisher.published();
    }

    /** Returns the batcher of this group's writes. Other threads may call only its thread-safe methods. */
    public ProposalBatcher proposals() {
        return proposals;
    }

    boolean hasUnappendedProposals() {
        return proposals.batched() > 0;
    }

    public ReadLeases readLeases() {
        return readLeases;
    }

    void begin() {
        if (!busy) {
            busy = true;
            now = outlets.now();
            outlets.busy(this);
        }
    }

    private void step(Input input) {
        begin();
        changed = true;
        steps.take(input, outlets.tick());
    }

    private byte @Nullable [] precedent(byte[] envelope) {
        return stamp.precedent(envelope);
    }

    private Payload stamp(EntryKind kind, byte[] envelope) {
        byte[] marked = kind == EntryKind.COMMAND ? stamp.mark(envelope) : envelope;
        if (kind == EntryKind.COMMAND && groupContext.setsTimeBack(groupTimes)) {
            marked = Envelope.settingTime(marked);
        }
        Payload stamped = Envelope.stamp(marked, groupContext.leaderMillis(groupTimes));
        queue.onProposed(
                stamped.size(),
                kind == EntryKind.COMMAND && Envelope.isBulk(marked) ? Envelope.commandCount(stamped) : 1);
        return stamped;
    }

    private void reading(long index) {
        steps.reading(index, groupContext.state().applied());
    }

    void tick(long tick) {
        begin();
        if (tick >= replica.due()) {
            steps.tick(tick);
        }
        changed = true;
        Abandonment.endCalls(groupContext.node(), published(), calls, reads, now);
        refuseUnlessBegun();
        queue.tick(now);
        calls.tick(now);
        reads.tick(now);
        coordinator.tick(published().status(), now);
    }

    /** Fails the waiting calls while a member keeps this group from beginning. */
    private void refuseUnlessBegun() {
        String obstacle = groupContext.node().peerAdmission().catalog().obstacle(groupContext.name());
        if (obstacle != null && (calls.waits() || reads.hasPending())) {
            calls.refuseAll(id -> new NotReadyException(Phase.RUNNING, obstacle, id), now);
            reads.close(new NotReadyException(Phase.RUNNING, obstacle, null));
        }
    }

    void received(Message message) {
        // Ignores TimeoutNow while stopping: this node has just given up leadership, and would refuse all writes.
        boolean late =
                message instanceof Message.TimeoutNow && groupContext.node().stopping();
        if (!late && generations.accepts(message, replica.term()) && fence.accepts(message)) {
            step(new Input.Received(publisher.lag().withoutStaleQuiesce(message, outlets.tick())));
        }
    }

    /** Tells the local Raft replica that a peer has become reachable or unreachable, as described by {@code input}. */
    public void onPeerChange(Input input) {
        step(input);
    }

    /**
     * Tells the Raft replica that the event loop has not run since the timer tick {@code since}. The next messages may
     * have been buffered during that pause, and so may be out of date.
     */
    void onPause(long since) {
        step(new Input.StoodStill(since));
        if (!status().membership().electorate().isOnly(groupContext.node().self())) {
            publisher.onPause(since, outlets.tick());
        }
    }

    void callsConnected(long peer) {
        begin();
        stateTraffic.onConnected(peer);
        calls.callsConnected(peer, now);
    }

    void callsDisconnected(long peer) {
        begin();
        calls.callsDisconnected(peer, now);
        coordinator.disconnected(peer);
    }

    void handle(LoopRequest request) {
        if (groupContext.lifetime().over()) {
            groupContext.lifetime().refuse(request);
            return;
        }
        begin();
        switch (request) {
            case WriteCall call -> calls.arrive(call, now);
            case ReadCall call when !placement.holds() -> call.mayRun.settleFailure(placement.notHere());
            case ReadCall call -> reads.arrive(call, groupContext.state().applied(), status().commit());
            case LoopRequest.Run run -> run.task.run();
        }
    }

    void handle(LoopEvent event) {
        switch (event) {
            case LoopEvent.Persisted persisted -> step(new Input.Persisted(persisted.sequence()));
            case LoopEvent.Fetched fetched -> step(new Input.Fetched(fetched.reader(), fetched.entries()));
            case LoopEvent.SnapshotTaken taken ->
                step(new Input.SnapshotTaken(taken.mark(), hold.retain(taken.mark(), taken.retain())));
            case LoopEvent.SnapshotFetched fetched -> step(new Input.SnapshotFetched(fetched.mark()));
            // A tick makes a leader announce its commit index, even if the tick number has not advanced.
            case LoopEvent.CommitAwaited _ -> step(new Input.Tick(outlets.tick()));
            case LoopEvent.ToPeer message -> stateTraffic.sendCheck(message);
            case LoopEvent.Applied applied -> {
                step(new Input.Applied(applied.index()));
                reads.applied(applied.index());
                for (AppliedCall settled : applied.settled()) {
                    outcomes.applied(settled, now);
                }
            }
        }
    }

    /**
     * Dispatches a peer's message that is not part of the Raft protocol itself: a forwarded request or its reply, a
     * snapshot transfer message, or a comparison of state hashes.
     */
    public void received(long peer, Call call) {
        begin();
        switch (call) {
            case Call.Reply reply when reply.token() == SentEntries.TOKEN -> sent.onHandedOver(reply.payload());
            case Call.Reply reply -> {
                if (!stateTraffic.onReply(peer, reply) && !coordinator.reply(reply)) {
                    calls.reply(reply, now);
                }
            }
            case Call.Propose propose -> forwarded.receive(new RemoteCall(peer, propose.token()), propose, now);
            case Call.SnapshotAsk ask -> stateTraffic.onSnapshotRequest(peer, ask, leadership.leads(), steps.frozen());
            case Call.SnapshotPiece piece -> outlets.chunks().offer(new SnapshotTask.Arrived(peer, piece));
            case Call.SnapshotHeld held -> outlets.snapshotWorker().offer(new SnapshotTask.Held(peer, held));
            case DirectCall _ -> throw new IllegalArgumentException("a direct call belongs to no group");
        }
    }

    private void lost(Waiter waiter) {
        outcomes.lost(waiter, now);
    }

    /**
     * Completes this group's work at the end of an event loop iteration. Submits the queued writes and reads to the
     * Raft replica in batches, and then carries out the actions that the replica requests, such as log writes and
     * messages.
     */
    void finish() {
        boolean more = true;
        while (more) {
            proposals.updatePause(now, leadership.leads());
            calls.retryUnblocked(now);
            queue.release(now);
            proposals.flush(replica.isSyncing(), outlets.tick());
            voids.onAppended();
            reads.sendRequests(now);
            // Publishes the lease before any message is sent: lease reads must see every announced commit, and must
            // stop before a vote or a leadership transfer is sent.
            readLeases.hold(replica.lease(), start.config().timing().leaseTicks(), timeOf);
            List<Effect> asked = effects.take();
            for (int i = 0; i < asked.size(); i++) {
                execute(asked.get(i));
            }
            more = !asked.isEmpty();
        }
        if (changed) {
            changed = false;
            publish();
        }
        handoff.finish(
                leadership.leads(),
                reads.awaitsState() || queue.hasWaiting(),
                published().status());
        busy = false;
    }

    /**
     * Returns the number of the next timer tick at which this group must run, assuming that no message or call arrives
     * earlier.
     */
    long due() {
        return calls.waits()
                        || queue.needsTicks()
                        || reads.hasPending()
                        || proposals.batched() > 0
                        || handoff.hasDeferredEntries()
                ? steps.given() + 1
                : replica.due();
    }

    private void execute(Effect effect) {
        switch (effect) {
            case Write write -> {
                leadership.onWrite(write);
                handoff.onWrite(write);
                outlets.writeBatch().add(write);
            }
            case Effect.Send send -> {
                if (fence.maySend(send.message()) && voids.passes(send.message())) {
                    outlets.send(send.message());
                }
            }
            case Effect.Apply apply -> {
                handoff.add(apply.entries(), proposals.taken(apply.entries(), lost));
                queue.onCommitted(apply.entries(), now);
            }
            case Effect.Fetch fetch ->
                outlets.log()
                        .offer(new LogTask.Fetch(
                                groupContext.id(), fetch.reader(), fetch.from(), fetch.to(), fetch.maxBytes()));
            case Effect.Accepted accepted -> proposals.accepted(accepted);
            case Effect.RefuseProposal refusal -> outcomes.refused(proposals.refused(), refusal.refusal(), now);
            case Effect.AnswerRead answer ->
                reads.answered(
                        answer.read(), answer.index(), groupContext.state().applied());
            case Effect.RefuseRead refusal -> reads.refused(refusal.read(), refusal.refusal(), now);
            case Effect.Began begun -> coordinator.began(begun.request());
            case Effect.RefuseRequest refusal -> coordinator.refused(refusal.request(), refusal.refusal());
            case Effect.Distrust distrust -> groupContext.node().distrust(distrust.peer());
            case Effect.FetchSnapshot fetch -> stateTraffic.fetch(fetch);
            case Effect.Restore restore -> handoff.restore(restore.mark());
            case Effect.Announce announced -> announced(announced);
            case Effect.Halt halt -> outlets.halt(halt.reason());
        }
    }

    private void announced(Effect.Announce next) {
        if (leadership.endsLeadership(next)) {
            proposals.leadershipEnded(lost);
        }
        sent.onAnnounce(next);
        leadership.onAnnounce(next);
        placement.onAnnounce(next, now);
        if (!leadership.leads()) {
            queue.releaseAll(now);
        }
        reads.leaderIs(next.leader(), now);
    }

    public Status status() {
        return steps.status();
    }

    private void publish() {
        Status status = status();
        leadership.onCommit(status.commit());
        coordinator.placement().observe(status, now);

        LeaderReport remote = placement.update(status, replica, steps.frozen(), now);
        publisher.publish(status, remote, proposals.waiting(), steps.given(), now);
    }

    /** Records whether the group has a leader with a quorum. */
    public void quorum(boolean has) {
        publisher.onQuorum(has, steps.given());
    }

    /** Fails all pending writes and reads, and reports the loss of leadership if this node leads. */
    public void close(Function<@Nullable CommandId, MusterException> why) {
        leadership.release();
        calls.close(why);
        reads.close(why.apply(null));
    }
}
