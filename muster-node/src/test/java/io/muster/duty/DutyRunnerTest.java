package io.muster.duty;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.scale.Timeouts;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class DutyRunnerTest {
    private static final long LONG = TimeUnit.SECONDS.toNanos(60);

    private static final class Task extends Mailbox.Item {
        final Runnable run;

        Task(Runnable run) {
            this.run = run;
        }
    }

    /** Runs the tasks in its mailbox. */
    private static final class TaskDuty implements Duty {
        final WakeSignal signal = new WakeSignal();
        final Mailbox<Task> mailbox = new Mailbox<>(Task.class, 100, signal);
        final CountDownLatch closed = new CountDownLatch(1);
        volatile boolean rested;
        volatile long stalled = Long.MAX_VALUE;

        @Override
        public long stalledNanos(long nowNanos) {
            return stalled;
        }

        @Override
        public String name() {
            return "clerk";
        }

        @Override
        public int doWork(long nowNanos) {
            mailbox.drain(note -> note.run.run());
            return 0;
        }

        @Override
        public void idle(long nowNanos) {
            rested = true;
            signal.park(mailbox, LONG);
        }

        @Override
        public void close() {
            closed.countDown();
        }
    }

    private final TaskDuty duty = new TaskDuty();
    private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
    private final DutyRunner runner = new DutyRunner(duty, duty.signal, failure::complete);

    @Test
    void idleRunnerWakesForWorkAndCanBeStopped() throws Exception {
        runner.start();
        for (int i = 0; i < 1_000; i++) {
            CompletableFuture<String> done = new CompletableFuture<>();
            assertTrue(duty.mailbox.offer(
                    new Task(() -> done.complete(Thread.currentThread().getName()))));
            assertEquals("clerk", done.get(Timeouts.scale(30), TimeUnit.SECONDS));
        }
        runner.stop();
        assertTrue(runner.join(LONG));
        assertFalse(runner.alive());
        assertFalse(failure.isDone());
        assertEquals(0, duty.closed.getCount());
    }

    /** Waiting for a lock inside the iteration would consume the wake-up. */
    @Test
    void aRunnerStoppedWhileItIsWorkingExitsWithoutWaitingForMoreWork() {
        duty.mailbox.offer(new Task(runner::stop));
        runner.start();
        assertTrue(runner.join(LONG));
        assertFalse(duty.rested);
    }

    @Test
    void anErrorThrownByATaskStopsTheRunnerAndReachesTheFailureCallback() throws Exception {
        runner.start();
        Error error = new StackOverflowError("planted");
        duty.mailbox.offer(new Task(() -> {
            throw error;
        }));
        assertEquals(error, failure.get(Timeouts.scale(30), TimeUnit.SECONDS));
        assertTrue(runner.join(LONG));
        assertEquals(0, duty.closed.getCount());
    }

    @Test
    void theRunnerReportsHowLongItsTaskHasRunWithoutProgress() throws Exception {
        runner.start();
        CountDownLatch entered = new CountDownLatch(1);
        CountDownLatch leave = new CountDownLatch(1);
        duty.mailbox.offer(new Task(() -> {
            entered.countDown();
            try {
                leave.await();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }));
        entered.await();
        assertTrue(runner.busyNanos(System.nanoTime() + LONG) >= LONG);
        duty.stalled = 5;
        assertEquals(5, runner.busyNanos(System.nanoTime() + LONG), "it gets on");
        leave.countDown();
        runner.stop();
        assertTrue(runner.join(LONG));
        assertEquals(0, runner.busyNanos(System.nanoTime() + LONG));
    }

    @Test
    void joinCalledOnTheRunnersOwnThreadReturnsImmediately() throws Exception {
        runner.start();
        CompletableFuture<Boolean> joined = new CompletableFuture<>();
        duty.mailbox.offer(new Task(() -> joined.complete(runner.join(LONG))));
        assertTrue(joined.get(Timeouts.scale(30), TimeUnit.SECONDS));
        runner.stop();
        assertTrue(runner.join(LONG));
    }

    @Test
    void theOwnershipCheckThrowsOnAThreadOtherThanTheOwner() throws Exception {
        Owner owner = new Owner("loop");
        owner.check();
        owner.claim();
        owner.check();
        AtomicReference<Throwable> seen = new AtomicReference<>();
        Thread other = Thread.ofPlatform().start(() -> {
            try {
                owner.check();
            } catch (IllegalStateException e) {
                seen.set(e);
            }
        });
        other.join();
        assertTrue(String.valueOf(seen.get()).contains("loop is confined to thread"));
        assertThrows(IllegalStateException.class, () -> {
            CompletableFuture<Throwable> claimed = new CompletableFuture<>();
            Thread.ofPlatform().start(() -> {
                try {
                    owner.claim();
                } catch (IllegalStateException e) {
                    claimed.complete(e);
                }
            });
            throw (IllegalStateException) claimed.get(Timeouts.scale(30), TimeUnit.SECONDS);
        });
    }
}
