package io.muster.testing.sim;

import io.muster.platform.ThreadClock;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A thread of a simulated process that runs only while an event of the scheduler gives it the turn.
 *
 * <p>The event blocks until the task waits or ends, so the simulation still runs on one thread at a time, and the
 * hand-over orders all memory accesses. It is a platform thread because only those can override {@link #interrupt()}.
 */
final class SimTask extends Thread {
    /** Seconds of real time that a task may block outside the simulator before the simulation fails. */
    private static final int BLOCKED_SECONDS_MAX = Integer.getInteger("muster.sim.blocked-seconds", 10);
    /**
     * How many times the simulator throws {@link SimCrash} into a task of a crashed node before it gives up on
     * terminating the task. More than one throw is needed if the task catches the error and waits again.
     */
    private static final int CRASHES_MAX = 1_000;

    private final SimRun incarnation;
    private final SimNode node;
    private final Runnable body;
    private final Semaphore turn = new Semaphore(0);
    private final Semaphore yielded = new Semaphore(0);
    // The number of times this task has been resumed. Used to ignore wake-ups scheduled for an earlier wait.
    private long turns;
    private boolean woken;
    private boolean held;
    private boolean hasTurn;
    private boolean interruptPending;
    private boolean killed;
    private boolean ended;
    private boolean abandoned;
    private boolean inWrite;
    private int crashes;
    private @Nullable SimCrash crash;

    SimTask(SimRun incarnation, String name, Runnable body) {
        super(null, null, name, 0, false);
        this.incarnation = incarnation;
        this.node = incarnation.node();
        this.body = body;
        setDaemon(true);
    }

    /** Returns the calling thread if the simulator runs it for a simulated node, or else null. */
    static @Nullable SimTask current() {
        return Thread.currentThread() instanceof SimTask task ? task : null;
    }

    @Override
    public void run() {
        awaitTurn();
        try {
            if (!killed) {
                node.world().logAs(node);
                var _ = ThreadClock.use(node.clock());
                body.run();
            }
        } catch (SimCrash e) {
            crash = e;
        } finally {
            ended = true;
            yielded.release();
        }
    }

    private void awaitTurn() {
        turn.acquireUninterruptibly();
        if (interruptPending) {
            interruptPending = false;
            super.interrupt();
        }
    }

    /**
     * Blocks this thread and lets the simulation continue until the thread is woken or {@code micros} of simulated time
     * have passed. Must be called on this thread.
     */
    void park(long micros) {
        checkAlive();
        planTurn(micros);
        park();
    }

    /** Blocks this thread and lets the simulation continue until the thread is woken. Must be called on this thread. */
    void park() {
        checkAlive();
        yielded.release();
        awaitTurn();
        checkAlive();
    }

    /** Waits inside a write of the application. Must be called on this thread. */
    void sleepInWrite(long nanos) throws InterruptedException {
        inWrite = true;
        try {
            incarnation.sleep(nanos);
        } finally {
            inWrite = false;
        }
    }

    /**
     * Throws {@code SimCrash} if the simulated process that owns this thread has ended. Must be called on this thread.
     */
    void checkAlive() {
        if (!killed) {
            return;
        }
        if (++crashes > CRASHES_MAX) {
            abandoned = true;
            node.scheduler().fail(failure("keeps catching the SimCrash that ends it: do not catch Error in a loop"));
            yielded.release();
            turn.acquireUninterruptibly();
        }
        throw new SimCrash("a call of a task that outlasted its process");
    }

    /**
     * Schedules this task to resume after a short simulated delay, if it is waiting. Does nothing if the task is
     * running. No wake-up is lost, because a task always checks the condition that it needs before it starts to wait.
     */
    void wake() {
        if (!woken && !hasTurn && !ended && !killed) {
            woken = true;
            planTurn(node.hop());
        }
    }

    /** Schedules the task to resume if a pause of its node has held it back. */
    void unpause() {
        if (held) {
            planTurn(node.hop());
        }
    }

    private void planTurn(long micros) {
        long planned = turns;
        node.scheduler().after(micros, () -> {
            if (planned == turns) {
                node.enter(incarnation, this::takeTurn);
            }
        });
    }

    /** Runs this task until it waits or ends, unless its node is paused. Must be called in an event of its node. */
    void takeTurn() {
        long paused = node.slowness().pausedUntil() - node.scheduler().now();
        held = paused > 0;
        if (held) {
            planTurn(paused);
            return;
        }
        giveTurn();
        if (crash != null) {
            // A failpoint has fired on this thread.
            throw crash;
        }
    }

    /**
     * Terminates this task by throwing {@link SimCrash} from the method in which the task is waiting. If the task
     * itself caused the crash, it is still running. The error is then thrown when the task next calls into the
     * simulator. A task that waits inside a write ends only with the simulation.
     */
    void kill() {
        killed = true;
        if (inWrite) {
            node.world().blockingWrites().addOrphan(this);
        } else {
            unwind();
        }
    }

    /** Lets a killed task run to its end. */
    void unwind() {
        if (!hasTurn && !ended && !abandoned) {
            giveTurn();
        }
    }

    private void giveTurn() {
        turns++;
        woken = false;
        hasTurn = true;
        turn.release();
        awaitYield();
        hasTurn = false;
        if (ended) {
            incarnation.tasks().ended(this);
        }
    }

    private void awaitYield() {
        boolean interrupted = Thread.interrupted();
        int blockedSeconds = 0;
        boolean back = false;
        while (blockedSeconds < BLOCKED_SECONDS_MAX && !abandoned) {
            try {
                back = back || yielded.tryAcquire(1, TimeUnit.SECONDS);
                if (back) {
                    if (ended) {
                        join();
                    }
                    break;
                }
                // A task at a debugger's breakpoint is runnable.
                blockedSeconds = getState() == State.RUNNABLE && !interrupted ? 0 : blockedSeconds + 1;
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        if (!back && !abandoned) {
            node.scheduler()
                    .fail(failure("blocks outside the simulator: wait only through Host or calls of the node, and hold"
                            + " no lock meanwhile"));
            abandoned = true;
            killed = true;
            turns++;
            super.interrupt();
        }
    }

    private IllegalStateException failure(String problem) {
        IllegalStateException failure =
                new IllegalStateException("task " + getName() + " of " + node.name() + " " + problem);
        failure.setStackTrace(getStackTrace());
        return failure;
    }

    /** Delivers the interrupt when the task next resumes, so that its effect does not depend on real time. */
    @Override
    public void interrupt() {
        if (current() == this) {
            super.interrupt();
        } else {
            interruptPending = true;
            wake();
        }
    }

    @Override
    public boolean isInterrupted() {
        return (interruptPending && !hasTurn) || super.isInterrupted();
    }
}
