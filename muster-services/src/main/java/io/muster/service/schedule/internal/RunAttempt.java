package io.muster.service.schedule.internal;

import io.muster.MusterException;
import io.muster.service.internal.Driver;
import io.muster.service.internal.ServiceGroup;
import io.muster.service.internal.Waits;
import io.muster.service.internal.coordination.CoordinationCommand;
import io.muster.service.internal.coordination.CoordinationReply;
import io.muster.service.internal.coordination.TaskCommand;
import io.muster.service.lock.internal.Tenure;
import io.muster.service.schedule.ScheduledRun;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/** The context of one attempt at a run, created on its thread. It notes whether the task has been told to end. */
final class RunAttempt extends TaskContext implements ScheduledRun {
    /** A stop does not wait longer for a quorum. The attempt then counts, as after a crash. */
    private static final Duration ANNOUNCEMENT_TIMEOUT = Duration.ofSeconds(2);

    private final Tenure tenure;
    private final TaskCommand.Run run;
    private final Thread thread = Thread.currentThread();
    private final AtomicBoolean announcing = new AtomicBoolean();
    private final CompletableFuture<Boolean> announced = new CompletableFuture<>();
    private volatile boolean sawCancellation;

    RunAttempt(Tenure tenure, TaskCommand.Run run) {
        super(tenure);
        this.tenure = tenure;
        this.run = run;
    }

    @Override
    public Instant scheduledTime() {
        return Instant.ofEpochMilli(run.time());
    }

    @Override
    public int attempt() {
        return run.attempt();
    }

    @Override
    public boolean triggered() {
        return run.triggered();
    }

    @Override
    public boolean cancelled() {
        if (!super.cancelled()) {
            return false;
        }
        sawCancellation = true;
        return true;
    }

    @Override
    public void sleep(Duration time) throws InterruptedException {
        super.sleep(time);
        if (tenure.cancelled()) {
            sawCancellation = true;
        }
    }

    /** Returns whether the task has learned of the cancellation, and may therefore have left its work unfinished. */
    boolean sawCancellation() {
        return sawCancellation;
    }

    /** Returns whether the task is ending the process. Its attempt then counts, as after a crash. */
    private boolean exitsItself() {
        return Stream.of(thread.getStackTrace())
                .anyMatch(frame -> frame.getClassName().equals(Runtime.class.getName())
                        && frame.getMethodName().equals("exit"));
    }

    /** Begins to record an orderly stop. Another thread does that, because the task may never return. */
    void announceStop(ServiceGroup<CoordinationCommand, CoordinationReply> group) {
        if (!tenure.hold().valid() || exitsItself() || announcing.getAndSet(true)) {
            return;
        }
        group.host().start("muster-stopping-" + name(), () -> {
            try {
                group.call(new TaskCommand.Stopping(tenure.hold().name(), token(), run));
            } catch (MusterException e) {
                Driver.LOG.log(Level.DEBUG, () -> "the stop of schedule '" + name() + "' was not recorded: " + e);
            } finally {
                announced.complete(true);
            }
        });
    }

    /** Records the stop before the lock is released, after which the group would refuse it. */
    void awaitAnnouncedStop(ServiceGroup<CoordinationCommand, CoordinationReply> group) throws InterruptedException {
        announceStop(group);
        Waits.done(group.host(), announced, ANNOUNCEMENT_TIMEOUT);
    }
}
