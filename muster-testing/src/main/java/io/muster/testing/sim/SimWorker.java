package io.muster.testing.sim;

import io.muster.duty.Duty;
import io.muster.duty.WakeSignal;
import io.muster.duty.Worker;
import io.muster.raft.InvariantViolation;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs a production duty as events in virtual time instead of on a thread. The next iteration runs when the duty's
 * requested wait ends, when it is woken, or immediately if it has more work. The wake-up latency models a thread
 * hand-off plus the time taken by the disk or state machine.
 */
final class SimWorker implements Worker {
    private static final long NEVER = Long.MAX_VALUE;
    private static final int TURNS_MAX = 1_000;

    private final SimRun run;
    private final Duty duty;
    private final WakeSignal signal;
    private final Consumer<Throwable> onFailure;
    private final Failpoint handing;
    private final Failpoint turning;
    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();
    private boolean started;
    private boolean stopping;
    private boolean ended;
    private boolean inTurn;
    // The simulated time at which this worker will run because another thread woke it, or NEVER. A wake-up does
    // not cancel the worker's sleep timer, so the timer has its own field, timerAt.
    private long wokenAt = NEVER;
    private long timerAt = NEVER;
    private int wakes;
    private int timers;
    private long sleepNanos;
    private long lastTurn;
    // The thread of an applier whose writes may block, and whether it has an iteration to begin or to finish.
    private @Nullable SimTask thread;
    private boolean threadBusy;
    private boolean missedTurn;

    SimWorker(SimRun run, Duty duty, WakeSignal signal, Consumer<Throwable> onFailure) {
        this.run = run;
        this.duty = duty;
        this.signal = signal;
        this.onFailure = onFailure;
        handing = Failpoint.handingTo(duty.name());
        turning = Failpoint.turnOf(duty.name());
        lastTurn = run.nanoTime();
        signal.waitBy(this::sleep);
        if (!isLoop()) {
            // The event loop is woken through its transport instead.
            signal.wakeBy(this::wake);
        }
    }

    boolean isLoop() {
        return turning == Failpoint.TURN_OF_LOOP;
    }

    boolean isLog() {
        return turning == Failpoint.TURN_OF_LOG;
    }

    /** Records how long the worker wants to sleep before its next iteration. */
    void sleep(long nanos) {
        sleepNanos = nanos;
    }

    /** Schedules the next loop iteration of this simulated thread, because work was queued for it. */
    void wake() {
        if (started && !ended) {
            run.node().pass(handing);
            schedule(run.node().scheduler().now() + run.delayOf(turning));
        }
    }

    private void schedule(long time) {
        if (wokenAt <= time) {
            return;
        }
        wokenAt = time;
        int number = ++wakes;
        run.node().scheduler().at(time, () -> {
            if (number == wakes) {
                wokenAt = NEVER;
                run.node().enter(run, this::turn);
            }
        });
    }

    private void wakeBySelf(long time) {
        // Allow 1 microsecond for rounding, because a node's clock counts nanoseconds.
        if (timerAt <= time + 1) {
            return;
        }
        timerAt = time;
        int number = ++timers;
        run.node().scheduler().at(time, () -> {
            if (number == timers) {
                timerAt = NEVER;
                run.node().enter(run, this::turn);
            }
        });
    }

    /**
     * Schedules the next loop iteration of this simulated thread, because a node pause or disk stall that blocked it
     * may have ended.
     */
    void again() {
        if (started && !ended) {
            schedule(run.node().scheduler().now() + run.node().hop());
        }
    }

    /** Returns whether this simulated thread is scheduled to wake at or before the given simulated time. */
    boolean dueBy(long time) {
        return wokenAt <= time;
    }

    /** Runs the next loop iteration of this simulated thread immediately, without waiting for the scheduler. */
    void turnNow() {
        if (started && !ended) {
            turn();
        }
    }

    private void turn() {
        if (ended) {
            return;
        }
        long held = run.heldUntil(turning);
        if (held > run.node().scheduler().now()) {
            schedule(held);
            return;
        }
        if (turning == Failpoint.TURN_OF_APPLIER
                && run.node().world().blockingWrites().areAllowed()) {
            turnOnOwnThread();
        } else {
            turnHere();
        }
    }

    private void turnOnOwnThread() {
        if (threadBusy) {
            missedTurn = true;
            return;
        }
        if (thread == null) {
            thread = (SimTask) run.start(
                    duty.name(),
                    this::serve,
                    failure -> run.node()
                            .scheduler()
                            .fail(new IllegalStateException(duty.name() + " failed with " + failure, failure)));
        }
        threadBusy = true;
        thread.takeTurn();
    }

    private void serve() {
        SimTask self = (SimTask) Thread.currentThread();
        while (true) {
            if (threadBusy) {
                turnHere();
                threadBusy = false;
            }
            if (missedTurn) {
                missedTurn = false;
                again();
            }
            self.park();
            Thread.interrupted();
        }
    }

    @SuppressWarnings("ReferenceEquality") // class loaders have identity
    private void turnHere() {
        Thread current = Thread.currentThread();
        ClassLoader outer = current.getContextClassLoader();
        try {
            inTurn = true;
            turns();
        } catch (InvariantViolation broken) {
            // A checker failed, which ends the simulation.
            throw broken;
        } catch (RuntimeException failure) {
            ended = true;
            if (isLoop()) {
                // Other workers may fail on a disk error or a command. The event loop has no such cause.
                throw new IllegalStateException(run.node().name() + ": the event loop failed with " + failure, failure);
            } else if (isLog()) {
                run.fails("log thread", failure);
            } else if (turning == Failpoint.TURN_OF_HOUSEKEEPER) {
                run.fails("housekeeper", failure);
            } else {
                run.node().note(duty.name() + " failed: " + failure);
            }
            onFailure.accept(failure);
            duty.close();
            closed.complete(true);
        } finally {
            inTurn = false;
            // The applier sets its class loader on the thread, which all workers share here.
            if (current.getContextClassLoader() != outer) {
                current.setContextClassLoader(outer);
            }
        }
    }

    private void turns() {
        signal.awake();
        run.node().pass(turning);
        if (isLoop()) {
            run.loopWakes();
        }
        for (int i = 0; i < TURNS_MAX; i++) {
            if (stopping) {
                ended = true;
                duty.close();
                closed.complete(true);
                return;
            }
            lastTurn = run.nanoTime();
            sleepNanos = 0;
            if (duty.doWork(lastTurn) == 0) {
                duty.idle(lastTurn);
            }
            if (sleepNanos > 0) {
                signal.sleep();
                wakeBySelf(run.node().scheduler().now() + run.node().clock().micros(sleepNanos));
                return;
            }
            if (isLog()) {
                // One write batch per iteration, so that each batch has its own latency.
                schedule(run.node().scheduler().now() + run.delayOf(turning));
                return;
            }
        }
        throw new InvariantViolation("L1", duty.name() + " of " + run.node().name() + " never becomes idle");
    }

    @Override
    public void start() {
        started = true;
        schedule(run.node().scheduler().now() + run.node().hop());
    }

    @Override
    public void stop() {
        stopping = true;
        if (started && !ended) {
            schedule(run.node().scheduler().now() + run.node().hop());
        }
    }

    @Override
    public boolean join(long nanos) {
        SimTask caller = SimTask.current();
        if (!started || (inTurn && (thread == null || thread == caller))) {
            return true;
        }
        if (caller != null) {
            var _ = closed.thenRun(caller::wake);
        }
        long deadline = run.nanoTime() + nanos;
        while (!ended && deadline - run.nanoTime() > 0) {
            run.park(this, deadline - run.nanoTime());
        }
        return ended;
    }

    @Override
    public CompletableFuture<?> ended() {
        return closed;
    }

    boolean alive() {
        return started && !ended;
    }

    @Override
    public long busyNanos(long nowNanos) {
        if (threadBusy) {
            return Math.min(Math.max(0, nowNanos - lastTurn), duty.stalledNanos(nowNanos));
        }
        boolean held = wokenAt != NEVER
                && run.heldUntil(turning) > run.node().scheduler().now();
        return held ? Math.max(0, nowNanos - lastTurn) : 0;
    }

    @Override
    public long idleNanos(long nowNanos) {
        return Math.max(0, nowNanos - lastTurn);
    }
}
