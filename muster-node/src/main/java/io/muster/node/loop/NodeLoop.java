package io.muster.node.loop;

import io.muster.CommandId;
import io.muster.MusterException;
import io.muster.duty.ConfinedTo;
import io.muster.duty.Duty;
import io.muster.duty.Mailbox;
import io.muster.duty.WakeSignal;
import io.muster.node.call.LoopEvent;
import io.muster.node.call.LoopRequest;
import io.muster.node.call.ReadCall;
import io.muster.node.call.WriteCall;
import io.muster.node.clock.TickClock;
import io.muster.node.request.RequestRouter;
import io.muster.node.snapshots.SnapshotTask;
import io.muster.node.state.ApplyTask;
import io.muster.node.storage.LogTask;
import io.muster.raft.Input;
import io.muster.raft.Message;
import io.muster.raft.Write;
import io.muster.transport.DisconnectReason;
import io.muster.transport.PeerAddress;
import io.muster.transport.Transport;
import io.muster.wire.Call;
import io.muster.wire.DirectCall;
import io.muster.wire.Hello;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The event loop: the one thread that owns the sockets and all Raft state.
 *
 * <p>An iteration passes received messages, log and applier events, and calls to the replicas. It then carries out
 * their effects, with one write batch for all groups. The loop blocks only in {@link Transport#poll}.
 */
@ConfinedTo("loop")
public final class NodeLoop implements Duty, Transport.Receiver, GroupOutlets {

    private static final int HELD_MAX = 1 << 12;

    /**
     * A message or a connection change that the transport has reported. The event loop queues these events, and
     * processes them only after it has advanced the groups' clocks to the current time.
     */
    private sealed interface Arrival {
        /** Returns the key of the peer that the event concerns. */
        long peer();

        record RaftMessage(Message message) implements Arrival {
            @Override
            public long peer() {
                return message.from();
            }
        }

        record Called(long peer, Call call) implements Arrival {}

        record Up(long peer) implements Arrival {}

        record Down(long peer, DisconnectReason reason) implements Arrival {}

        record CallsUp(long peer) implements Arrival {}

        record CallsDown(long peer) implements Arrival {}

        record Client(long peer, boolean connected) implements Arrival {}
    }

    /**
     * The callbacks through which the event loop delegates node-wide work, such as periodic checks and halting the
     * node.
     */
    public interface Supervisor {
        /**
         * Called on the event loop to run the node's periodic work. An idle loop skips ticks, so the call stands for
         * {@code elapsed} of them.
         */
        void ticked(long nowNanos, int elapsed);

        /**
         * Returns whether the event loop may process messages from a peer. Messages from a new peer must wait until
         * this node has stored the peer's identity on disk.
         */
        boolean mayProcessMessages(long peer);

        /**
         * Called when a probe, which is a short connection for one handshake, has found out which node listens at an
         * address.
         */
        void identified(PeerAddress address, Hello who);

        /** Called when a peer asks for this node's wall-clock time or reports its own. */
        default void clockReceived(long peer, DirectCall.Clock call) {}

        /** Called when a client has connected or disconnected, in order with its calls. */
        default void clientChanged(long peer, boolean connected) {}

        /** Halts the node, for example because a replica has found a broken invariant. */
        void halt(String reason);

        /**
         * Returns the exception for a read or write that was not executed because the event loop is shutting down.
         * {@code id} identifies the write, and is null for a read.
         */
        MusterException closing(@Nullable CommandId id);
    }

    /** The queues through which the loop hands tasks to the log thread, the appliers and the snapshot thread. */
    public record Workers(
            Mailbox<LogTask> log,
            IntFunction<Mailbox<ApplyTask>> appliers,
            Mailbox<SnapshotTask> snapshots,
            Mailbox<SnapshotTask.Arrived> chunks) {}

    private final Transport transport;
    private final TickClock clock;
    private final Supervisor supervisor;
    private final RequestRouter router;
    private final Workers workers;
    private final WakeSignal wakeSignal;
    private final Mailbox<LoopEvent> events;
    private final Mailbox<LoopRequest> requests;
    private final GroupScheduler groups = new GroupScheduler();
    // The event handler, cached to avoid an allocation in each iteration.
    private final Consumer<LoopEvent> onEvent = this::handle;
    private final Consumer<LoopRequest> onRequest = this::handle;
    private List<Arrival> arrived = new ArrayList<>();
    // The messages and connection events of newly connected peers. They wait here until this node has stored the peer's
    // identity on disk.
    private List<Arrival> held = new ArrayList<>();
    private List<Write> writeBatch = new ArrayList<>();

    private long tick;
    private long now;
    private long term;
    /**
     * Whether anything but heartbeats has happened in this tick. The periodic work may have to act on it at the next.
     */
    private boolean active;

    public NodeLoop(
            Transport transport,
            TickClock clock,
            Supervisor supervisor,
            LoopInbox inbox,
            RequestRouter router,
            Workers workers) {
        this.transport = transport;
        this.clock = clock;
        this.supervisor = supervisor;
        this.wakeSignal = inbox.wakeSignal();
        this.events = inbox.events();
        this.requests = inbox.requests();
        this.router = router;
        this.workers = workers;
        wakeSignal.wakeBy(transport::wakeup);
    }

    /**
     * Adds a Raft group to those that this event loop runs. Must be called before the loop starts, or on the loop's
     * thread.
     */
    public void add(GroupDriver group) {
        groups.add(group);
    }

    /** Removes a Raft group from those that this event loop runs. Must be called on the loop's thread. */
    public void remove(GroupDriver group) {
        groups.remove(group);
    }

    public WakeSignal wakeSignal() {
        return wakeSignal;
    }

    public Mailbox<LoopEvent> events() {
        return events;
    }

    public Mailbox<LoopRequest> requests() {
        return requests;
    }

    @Override
    public String name() {
        return "muster-loop";
    }

    @Override
    public int doWork(long nowNanos) {
        // Time advances before messages are handled. Dating a heartbeat too early would end a voter's lease promise too
        // soon, and dating a read too early could serve it from an expired lease.
        now = nowNanos;
        tick(nowNanos);
        arrivals();
        active |= events.drain(onEvent) + requests.drain(onRequest) > 0 || !held.isEmpty() || !router.isIdle();
        router.poll(nowNanos);
        long highest = groups.finish();
        if (highest > term) {
            term = highest;
            transport.ownTerm(term);
        }
        if (!writeBatch.isEmpty()) {
            List<Write> full = writeBatch;
            writeBatch = new ArrayList<>();
            // Flushes the messages before the local log write starts, because replication to a follower takes longer.
            transport.flush();
            if (!workers.log.offer(new LogTask.Batch(full))) {
                halt("the log thread takes no more writes");
            }
        }
        // Always reports no work. The transport poll in idle() finds any work that has arrived meanwhile.
        return 0;
    }

    private void arrivals() {
        if (!held.isEmpty()) {
            held.addAll(arrived);
            arrived.clear();
            List<Arrival> all = held;
            held = arrived;
            arrived = all;
        }
        for (int i = 0; i < arrived.size(); i++) {
            Arrival arrival = arrived.get(i);
            active |= !isHeartbeat(arrival);
            if (supervisor.mayProcessMessages(arrival.peer())) {
                handle(arrival);
            } else if (held.size() < HELD_MAX || !(arrival instanceof Arrival.RaftMessage)) {
                // Raft messages are dropped once HELD_MAX arrivals are waiting. All other arrivals must be kept.
                held.add(arrival);
            }
        }
        arrived.clear();
    }

    private static boolean isHeartbeat(Arrival arrival) {
        return arrival instanceof Arrival.RaftMessage(Message message)
                && (message instanceof Message.Heartbeat || message instanceof Message.HeartbeatReply);
    }

    private void tick(long nowNanos) {
        long next = clock.tickAt(nowNanos);
        if (next != tick) {
            long before = tick;
            tick = next;
            if (clock.wasPaused(before, next)) {
                groups.forEach(group -> group.onPause(before));
            }
            int elapsed = clock.elapsed(before, next);
            active = false;
            supervisor.ticked(nowNanos, elapsed);
            groups.tick(tick, elapsed);
        }
    }

    private void handle(Arrival arrival) {
        switch (arrival) {
            case Arrival.RaftMessage(Message message) -> {
                GroupDriver group = groups.find(message.group());
                if (group != null) {
                    group.received(message);
                }
            }
            case Arrival.Called(long peer, DirectCall call) -> handle(peer, call);
            case Arrival.Called(long peer, Call call) -> {
                GroupDriver group = groups.find(call.group());
                if (group != null) {
                    group.received(peer, call);
                }
            }
            case Arrival.Up(long peer) -> groups.forEach(group -> group.onPeerChange(new Input.PeerReachable(peer)));
            case Arrival.Down(long peer, DisconnectReason reason) -> {
                // A replaced connection proves that the peer is alive.
                if (reason != DisconnectReason.REPLACED) {
                    groups.forEach(group -> group.onPeerChange(new Input.PeerUnreachable(peer)));
                }
            }
            case Arrival.Client(long peer, boolean connected) -> supervisor.clientChanged(peer, connected);
            case Arrival.CallsUp(long peer) -> groups.forEach(group -> group.callsConnected(peer));
            case Arrival.CallsDown(long peer) -> {
                groups.forEach(group -> group.callsDisconnected(peer));
                router.onDisconnected(peer);
            }
        }
    }

    private void handle(long peer, DirectCall call) {

        switch (call) {
            case DirectCall.Request request -> router.onRequest(peer, request);
            case DirectCall.Response response -> router.onResponse(peer, response);
            case DirectCall.Clock time -> supervisor.clockReceived(peer, time);
        }
    }

    private void handle(LoopEvent event) {
        GroupDriver group = groups.find(event.group());
        if (group != null) {
            group.handle(event);
        }
    }

    private void handle(LoopRequest request) {
        GroupDriver group = groups.find(request.group);
        if (request instanceof LoopRequest.Run run) {
            run.task.run();
        } else if (group != null) {
            group.handle(request);
        }
    }

    @Override
    public void idle(long nowNanos) {
        wakeSignal.sleep();
        boolean nothing = events.isEmpty() && requests.isEmpty() && router.isIdle();
        transport.poll(nothing ? clock.sleepNanos(nowNanos, active ? 0 : groups.due()) : 0, this);
        wakeSignal.awake();
    }

    /** Fails all pending calls and closes the connections, so that peers notice the stop at once. */
    @Override
    public void close() {
        events.close(_ -> {});
        groups.forEach(group -> group.close(supervisor::closing));
        requests.close(this::refuse);
        router.close();
        transport.close();
    }

    private void refuse(LoopRequest request) {
        switch (request) {
            case WriteCall call -> call.fail(supervisor.closing(call.id));
            case ReadCall call -> call.mayRun.settleFailure(supervisor.closing(null));
            case LoopRequest.Run _ -> {}
        }
    }

    @Override
    public void onMessage(Message message) {
        arrived.add(new Arrival.RaftMessage(message));
    }

    @Override
    public void onCall(long peer, Call call) {
        arrived.add(new Arrival.Called(peer, call));
    }

    @Override
    public void onConnected(long peer) {
        arrived.add(new Arrival.Up(peer));
    }

    @Override
    public void onDisconnected(long peer, DisconnectReason reason) {
        arrived.add(new Arrival.Down(peer, reason));
    }

    @Override
    public void onCallsConnected(long peer) {
        arrived.add(new Arrival.CallsUp(peer));
    }

    @Override
    public void onCallsDisconnected(long peer, DisconnectReason reason) {
        arrived.add(new Arrival.CallsDown(peer));
    }

    @Override
    public void onClient(long peer, boolean connected) {
        arrived.add(new Arrival.Client(peer, connected));
    }

    @Override
    public void onIdentified(PeerAddress address, Hello who) {
        supervisor.identified(address, who);
    }

    @Override
    public List<Write> writeBatch() {
        return writeBatch;
    }

    @Override
    public Mailbox<LogTask> log() {
        return workers.log;
    }

    @Override
    public Mailbox<ApplyTask> applier(int group) {
        return workers.appliers.apply(group);
    }

    @Override
    public Mailbox<SnapshotTask> snapshotWorker() {
        return workers.snapshots;
    }

    @Override
    public Mailbox<SnapshotTask.Arrived> chunks() {
        return workers.chunks;
    }

    @Override
    public void send(Message message) {
        transport.send(message);
    }

    @Override
    public long timeOf(long at) {
        return clock.startOf(at);
    }

    @Override
    public long now() {
        return now;
    }

    @Override
    public long tick() {
        return tick;
    }

    @Override
    public void busy(GroupDriver group) {
        groups.busy(group);
    }

    @Override
    public void halt(String reason) {
        supervisor.halt(reason);
    }
}
