package io.muster.testing.sim;

import io.muster.MusterException;
import io.muster.node.storage.GroupIds;
import io.muster.raft.InvariantViolation;
import io.muster.raft.Role;
import io.muster.raft.Status;
import io.muster.spi.RunningNode;
import io.muster.testing.checker.NodeView;
import io.muster.wire.FormatNumber;
import io.muster.wire.NodeKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A simulated machine that runs a production node. It has a disk, two clocks and a network port. It can crash at any
 * moment or at any {@link Failpoint}, and restarts through real recovery. The node itself is entirely production code,
 * running on a {@link SimRun}.
 */
public final class SimNode {
    private final SimWorld world;
    private final int index;
    private final long key;
    private final SimState.Factory states;
    private final SplittableRandom random;
    private final SimDisk disk;
    private final SimClock clock;
    private final SimReplicas replicas = new SimReplicas(this);
    private int incarnation;
    private long processKey;
    private boolean starting;
    private boolean stopping;
    private @Nullable SimRun run;
    private final PlannedCrash plannedCrash;
    private final Slowness slowness;
    private String lastDiskError = "";
    private int format = FormatNumber.CURRENT;
    private LongSupplier otherHeap = () -> 0;

    SimNode(SimWorld world, int index, SimState.Factory states) {
        this.world = world;
        this.index = index;
        this.states = states;
        this.key = NodeKey.of(name());
        this.processKey = key;
        this.random = world.random();
        this.disk = new SimDisk(world.random(), world.counts(), this::pass);
        this.clock = new SimClock(world.scheduler());
        this.plannedCrash = new PlannedCrash(world.random());
        this.slowness = new Slowness(world.random(), world.counts());
        world.groups().forEach(this::join);
    }

    /** Adds a replica of the group to this node. */
    void join(SimGroup group) {
        replicas.join(group);
    }

    /**
     * Returns the position of this node in the cluster.
     *
     * @return the index, starting at 0
     */
    public int index() {
        return index;
    }

    /** Returns the number that identifies this node in Raft messages. It is derived from the node's name. */
    public long key() {
        return key;
    }

    /** Returns the display name, such as {@code n1}. */
    public String name() {
        return "n" + (index + 1);
    }

    /** Sets the bytes that beans and the application hold on the heap, also across restarts. */
    public void holdHeap(LongSupplier bytes) {
        otherHeap = bytes;
    }

    long otherHeap() {
        return otherHeap.getAsLong();
    }

    /** Makes this machine's later handshakes announce a format number, as another release of Muster would. */
    public void announceFormat(int number) {
        format = number;
    }

    int format() {
        return format;
    }

    /** Returns whether the node's event loop is running. */
    public boolean running() {
        return run != null && !run.hasTerminated();
    }

    /** Returns whether the node is paused. */
    public boolean still() {
        return slowness.pausedUntil() > world.scheduler().now();
    }

    /** Returns the rest of this node's pause in microseconds, or 0. */
    long pauseLeft() {
        return Math.max(0, slowness.pausedUntil() - world.scheduler().now());
    }

    /** Returns a number that differs for each process on this machine. */
    public int incarnation() {
        return incarnation;
    }

    /** Returns the last known Raft status of this node in the simulation's first group, even if the node is down. */
    public Status status() {
        return replicas.get(0).status();
    }

    /**
     * Returns the state of this node's replica as the invariant checkers read it. {@code group} numbers the Raft groups
     * from 0. The returned object stays valid when the node restarts.
     */
    public NodeView view(int group) {
        return replicas.get(group);
    }

    /**
     * Returns this node's replica of a Raft group. {@code id} is the group id used in messages and in the log, not the
     * group's position in the simulator's list.
     */
    SimReplica replica(int id) {
        return replicas.withId(id);
    }

    /** Moves the checkers' view of a replica to the generation of a term. Returns whether that is another. */
    boolean enterGeneration(int id, long term) {
        return replicas.enter(id, term);
    }

    /** Returns the disk, which persists across restarts. */
    public SimDisk disk() {
        return disk;
    }

    /** Returns the controls for wiping or rolling back the data directory. */
    public SimData data() {
        return new SimData(
                this,
                Stream.concat(replicas.staticReplicas().stream(), Stream.of(replica(GroupIds.CATALOG)))
                        .toList());
    }

    /** Returns the controls for disk and state machine latency. */
    public Slowness slowness() {
        return slowness;
    }

    /**
     * Returns the message of the last disk error that kept this node from starting or stopped its log writer thread.
     * Returns an empty string if there was none.
     */
    public String trouble() {
        return lastDiskError;
    }

    void trouble(String what, String found) {
        lastDiskError = found;
        note(what + " failed: " + found);
    }

    /**
     * Returns whether this node is running and leads Raft group 0, the first group of the simulation.
     *
     * @return true if the node considers itself the leader
     */
    public boolean leads() {
        return leads(0);
    }

    /**
     * Returns whether this node is running and leads a group.
     *
     * @param group number of the group, from 0
     * @return true if the node considers itself the leader
     */
    public boolean leads(int group) {
        return running() && replicas.get(group).status().role() == Role.LEADER;
    }

    /**
     * Returns the real Muster node that runs on this simulated machine.
     *
     * @return the node, or null while it is down
     */
    public @Nullable RunningNode node() {
        return run == null ? null : run.running();
    }

    /**
     * Returns this node's state machine of a group.
     *
     * @param group number of the group, from 0
     * @return the state machine, or null while the node is down
     */
    public @Nullable SimState state(int group) {
        return run == null ? null : run.state(group);
    }

    /**
     * Suspends all threads of this node, like SIGSTOP. Its connections stay open.
     *
     * @param micros the duration of the pause
     */
    public void pause(long micros) {
        note("paused for " + micros / 1_000 + " ms");
        slowness.pause(world.scheduler().now() + micros);
    }

    /** Resumes the node if it is paused. */
    public void resume() {
        slowness.resume();
        Optional.ofNullable(run).ifPresent(SimRun::wakeAll);
    }

    /** Stalls the disk until the given simulated time. */
    public void stallDisk(long until) {
        note(until == 0 ? "disk resumes" : "disk stalls until " + until / 1_000 + " ms");
        slowness.stall(until);
        Optional.ofNullable(run).ifPresent(SimRun::wakeAll);
    }

    /**
     * Arranges for the node to crash when it reaches a given point in its code.
     *
     * @param place the point at which to crash
     * @param passes how many times the node passes that point unharmed before it crashes
     * @param loss what the crash does to unsynced writes
     */
    public void crashAt(Failpoint place, int passes, SimDisk.Loss loss) {
        plannedCrash.set(place, passes, loss);
    }

    /** Cancels planned crashes, disk faults and added latency. */
    public void disarm() {
        plannedCrash.clear();
        disk.repair();
        slowness.end();
    }

    /**
     * Records that execution has reached a failpoint, and throws {@link SimCrash} if a crash is planned there for this
     * visit.
     */
    void pass(Failpoint place) {
        world.hit(place);
        if (plannedCrash.triggers(place)) {
            world.counts().add(place.crashes());
            throw new SimCrash(place.label());
        }
    }

    /**
     * Crashes the node immediately.
     *
     * @param loss what happens to unsynced writes; any value but {@code NONE} simulates a power loss, in which peers
     *     are not notified that their connections have broken
     */
    public void crash(SimDisk.Loss loss) {
        if (run == null && !starting) {
            return;
        }
        note("crash, " + (loss == SimDisk.Loss.NONE ? "process only" : "power loss " + loss));
        count(loss == SimDisk.Loss.NONE ? "crashes of the process" : "crashes by power loss");
        if (leads()) {
            count("crashes of a leader");
            count(replicas.get(0).isQuiescent() ? "silence: crashes of a leader" : "crashes of a speaking leader");
        }
        end();
        disk.stop(loss);
        world.network().stopped(index, loss != SimDisk.Loss.NONE);
    }

    private void end() {
        settle();
        SimRun ended = run;
        run = null;
        disk.unlock();
        starting = false;
        incarnation++;
        slowness.resume();
        if (ended != null) {
            ended.tasks().kill();
        }
    }

    void settle() {
        Optional.ofNullable(run).ifPresent(SimRun::settle);
    }

    /**
     * Crashes the node after it has written its pending log records but before it has fsynced them. If no records are
     * pending, crashes it immediately.
     */
    public void crashInForce(SimDisk.Loss loss) {
        SimRun now = run;
        SimWorker log = now == null ? null : now.busyLog();
        if (now != null && log != null) {
            crashAt(Failpoint.FORCE_BATCH, 0, loss);
            enter(now, log::turnNow);
            plannedCrash.clear();
        }
        if (run == now) {
            crash(loss);
        }
    }

    /** Schedules a start of this node, which recovers from its disk. Does nothing if the node is running. */
    public void start() {
        if (run != null && !running() && !stopping) {
            // The event loop has ended, so kill the process as a supervisor would.
            crash(SimDisk.Loss.NONE);
        }
        if (run != null || starting) {
            return;
        }
        starting = true;
        int expected = ++incarnation;
        world.scheduler().after(1_000 + random.nextInt(10_000), () -> {
            if (expected == incarnation) {
                boot();
            }
        });
    }

    private void boot() {
        List<SimState> fresh = new ArrayList<>();
        for (int group = 0; group < replicas.staticReplicas().size(); group++) {
            fresh.add(states.fresh(this, group));
        }
        SimRun next = new SimRun(this, fresh);
        begin(next, next::boot);
        starting = false;
    }

    /** Starts a new process on this machine by running {@code boot}. If the node refuses to start, it stays down. */
    void begin(SimRun next, Runnable boot) {
        clock.restart(random.nextLong());
        replicas.staticReplicas().forEach(SimReplica::starting);
        world.starting(index);
        slowness.restarted();
        run = next;
        incarnation++;
        enter(next, () -> {
            try {
                boot.run();
                count("starts");
                world.network().started(index);
            } catch (InvariantViolation broken) {
                throw broken;
            } catch (MusterException refused) {
                count("starts refused: " + refused.code());
                next.fails("start", refused);
                end();
            }
        });
    }

    /**
     * Stops the node gracefully, within its shutdown timeout. This method runs the simulator's scheduler while it
     * waits. The scheduler is not reentrant, so a scheduled action must not call this method.
     */
    public void stop() {
        SimRun now = run;
        RunningNode node = now == null ? null : now.running();
        if (node != null) {
            stopping = true;
            world.logAs(this);
            node.close();
            world.logAs(null);
            // Keep the process alive briefly, so that the last replies reach their callers.
            long linger = 10 * world.options().pace().handover();
            SimTask caller = SimTask.current();
            if (caller == null) {
                scheduler().runUntil(scheduler().now() + linger);
            } else {
                caller.park(linger);
            }
            stopping = false;
            count("stops in order");
        }
        if (run == now) {
            end();
        }
    }

    @Nullable
    SimRun run() {
        return run;
    }

    SimWorld world() {
        return world;
    }

    SimScheduler scheduler() {
        return world.scheduler();
    }

    /** Returns the clocks, for injecting drift and jumps. */
    public SimClock clock() {
        return clock;
    }

    SplittableRandom random() {
        return random;
    }

    /** Returns a random latency, in microseconds, for a hand-off between two threads. */
    long hop() {
        return 1 + random.nextLong(world.options().pace().handover());
    }

    /**
     * Returns whether {@code expected} is the process that runs on this machine now, rather than one that has ended.
     */
    boolean isCurrent(SimRun expected) {
        return expected == run;
    }

    /**
     * Runs an action as part of the simulated process {@code expected}, unless that process has ended. If the action
     * throws {@link SimCrash}, the node crashes.
     */
    void enter(SimRun expected, Runnable action) {
        if (!isCurrent(expected)) {
            return;
        }
        world.logAs(this);
        try {
            action.run();
        } catch (SimCrash crash) {
            if (isCurrent(expected)) {
                note(String.valueOf(crash.getMessage()));
                starting = true;
                crash(plannedCrash.loss());
            }
        } finally {
            world.logAs(null);
        }
    }

    /**
     * Applies a function to the Muster node that runs on this simulated machine, as application code in the node's
     * process would.
     *
     * @param <T> type of the answer
     * @param call the operation to run on the node
     * @return the result, or null if the node is down or crashed during the call
     */
    public <T> @Nullable T call(Function<RunningNode, T> call) {
        SimRun now = run;
        RunningNode node = now == null ? null : now.running();
        if (now == null || node == null) {
            return null;
        }
        List<T> answer = new ArrayList<>(1);
        enter(now, () -> answer.add(call.apply(node)));
        return answer.isEmpty() ? null : answer.getFirst();
    }

    /**
     * Runs a check and, if the check throws, reports the exception directly to the scheduler, which fails the
     * simulation. Use this where a thrown exception would be swallowed, such as in the callback of a future.
     */
    public void guarded(Runnable check) {
        world.scheduler().guarded(check);
    }

    /** Increments the named counter. */
    public void count(String what) {
        world.counts().add(what);
    }

    void note(Object event) {
        world.trace().note(world.scheduler().now(), index, event);
    }

    long nowMillis() {
        return world.scheduler().now() / 1_000;
    }

    @Override
    public String toString() {
        return name() + (running() ? " runs " : " down ") + status() + " durable "
                + replicas.get(0).journal().durableState();
    }

    /** Returns the key of the latest process on this machine. It differs from {@link #key} only for a client. */
    long processKey() {
        return processKey;
    }

    void processKey(long ofProcess) {
        processKey = ofProcess;
    }
}
