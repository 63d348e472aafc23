package io.muster.node.loop;

import static io.muster.node.fixture.PlainGroupContext.MILLI;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.CommandId;
import io.muster.Consistency;
import io.muster.GroupException;
import io.muster.MemberChange;
import io.muster.MusterException;
import io.muster.duty.Mailbox;
import io.muster.duty.WakeSignal;
import io.muster.node.clock.TickClock;
import io.muster.node.fixture.PlainGroupContext;
import io.muster.node.membership.AdminRequest;
import io.muster.node.peer.FailureDetector;
import io.muster.node.request.NodeRequests;
import io.muster.node.request.RequestRouter;
import io.muster.node.snapshots.SnapshotTask;
import io.muster.node.state.ApplyTask;
import io.muster.node.storage.LogTask;
import io.muster.node.telemetry.StepObserver;
import io.muster.node.threads.NodeEnvironment;
import io.muster.raft.Effect;
import io.muster.raft.ElectionTiming;
import io.muster.raft.Input;
import io.muster.raft.Message;
import io.muster.raft.ReplicaConfig;
import io.muster.raft.Status;
import io.muster.transport.PeerAddress;
import io.muster.transport.Transport;
import io.muster.wire.Call;
import io.muster.wire.Hello;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class NodeLoopTest {
    private final List<Input> steps = new ArrayList<>();
    private final PlainGroupContext groupContext =
            new PlainGroupContext(new ElectionTiming(10, 100, 50, 1, 26, 20), new Steps());
    private final PausingTransport transport = new PausingTransport();
    private final TickClock clock =
            new TickClock(0, groupContext.groupContext().node().config().timing(), true);
    private final LoopInbox inbox = LoopInbox.forCalls(10);
    private final NodeLoop loop = new NodeLoop(
            transport,
            clock,
            new UnusedSupervisor(),
            inbox,
            new RequestRouter(
                    groupContext.groupContext().node(),
                    new FailureDetector(groupContext.groupContext().node().config(), transport, 1_000 * MILLI),
                    new NodeRequests(),
                    NodeEnvironment.REAL,
                    inbox.wakeSignal(),
                    1),
            new NodeLoop.Workers(
                    queue(LogTask.class),
                    group -> queue(ApplyTask.class),
                    queue(SnapshotTask.class),
                    queue(SnapshotTask.Arrived.class)));

    private static <T> Mailbox<T> queue(Class<T> type) {
        return new Mailbox<>(type, 1, new WakeSignal());
    }

    /** A transport whose poll advances the clock and then delivers a new message. */
    private final class PausingTransport implements Transport {
        private long sleeps;
        private long timeout;

        @Override
        public void poll(long timeoutNanos, Receiver receiver) {
            timeout = timeoutNanos;
            if (sleeps > 0) {
                groupContext.now += sleeps;
                sleeps = 0;
                receiver.onMessage(new Message.Heartbeat(1, 2, 1, 1, 1, 0, 0, true, false));
            }
        }

        @Override
        public boolean send(Message message) {
            return true;
        }

        @Override
        public boolean send(long peer, Call call) {
            return true;
        }

        @Override
        public boolean connected(long peer) {
            return true;
        }

        @Override
        public void wakeup() {}

        @Override
        public void peers(List<PeerAddress> addresses) {}

        @Override
        public void close() {}
    }

    private final class Steps implements StepObserver {
        @Override
        public void created(ReplicaConfig config, Status status) {}

        @Override
        public void stepping(int group, Input input) {
            steps.add(input);
        }

        @Override
        public void stepped(int group, Input input, List<Effect> effects, Status status) {}

        @Override
        public void reading(int group, long index, long applied) {}

        @Override
        public void known(int group, Consistency level) {}
    }

    private static final class UnusedSupervisor implements NodeLoop.Supervisor {
        @Override
        public void ticked(long nowNanos, int elapsed) {}

        @Override
        public boolean mayProcessMessages(long peer) {
            return true;
        }

        @Override
        public void identified(PeerAddress address, Hello who) {}

        @Override
        public void halt(String reason) {
            throw new AssertionError(reason);
        }

        @Override
        public MusterException closing(@Nullable CommandId id) {
            throw new AssertionError("nobody closes");
        }
    }

    /** Runs one iteration as the loop's thread would. */
    private void runIteration() {
        long now = groupContext.now;
        if (loop.doWork(now) == 0) {
            loop.idle(now);
        }
    }

    @Test
    void anIdleLoopSkipsTicksUnlessSomethingHasJustHappened() {
        groupContext.now = clock.startOf(10);
        runIteration();
        assertEquals(20 * MILLI, transport.timeout);
        loop.onConnected(2);
        runIteration();
        assertEquals(10 * MILLI, transport.timeout);
        groupContext.now = clock.startOf(20);
        runIteration();
        assertEquals(20 * MILLI, transport.timeout);
    }

    @Test
    void anIdleLoopWakesForEachDeadlineOfAGroup() {
        GroupDriver driver = groupContext.driver(groupContext.groupContext(), loop, 1, 2, 3);
        loop.add(driver);
        for (int i = 0; i < 1_000; i++) {
            runIteration();
            long due = Math.max(driver.due(), loop.tick() + 1);
            groupContext.now += transport.timeout;
            assertTrue(clock.tickAt(groupContext.now) <= due);
        }
    }

    /** An entry for a group that the log has forgotten would stop the whole node. */
    @Test
    void adminRequestForADeletedGroupIsRefused() {
        GroupContext group = groupContext.groupContext();
        GroupDriver driver = groupContext.driver(group, loop, 1);
        group.lifetime().end();
        List<@Nullable MusterException> answers = new ArrayList<>();
        driver.ask(AdminRequest.members(List.of(MemberChange.addLearner("n2", "n2:9993"))), answers::add);
        assertInstanceOf(GroupException.class, answers.getFirst());
    }

    @Test
    @Tag("RD4")
    void clockAdvancesBeforeAReceivedMessageIsHandled() {
        loop.add(groupContext.driver(groupContext.groupContext(), loop, 1, 2, 3));
        runIteration();
        // The thread pauses for ten seconds between reading the clock and the socket. A voter that dated the heartbeat
        // before the pause would not honor the lease.
        transport.sleeps = 10_000 * MILLI;
        while (steps.stream().noneMatch(Input.Received.class::isInstance)) {
            runIteration();
        }
        Input.Tick last = steps.stream()
                .takeWhile(step -> !(step instanceof Input.Received))
                .filter(Input.Tick.class::isInstance)
                .map(Input.Tick.class::cast)
                .reduce((one, next) -> next)
                .orElseThrow();
        assertEquals(clock.tickAt(groupContext.now), last.now());
    }
}
