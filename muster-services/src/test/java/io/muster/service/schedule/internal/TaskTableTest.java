package io.muster.service.schedule.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.muster.service.LogEntry;
import io.muster.service.internal.coordination.CoordinationCommand;
import io.muster.service.internal.coordination.CoordinationReply;
import io.muster.service.internal.coordination.LockCommand;
import io.muster.service.internal.coordination.TaskCommand;
import io.muster.service.internal.coordination.TaskCommand.Run;
import io.muster.service.lock.internal.Namespace;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TaskTableTest {
    private static final String NAME = Namespace.SCHEDULE.qualify("report");
    private static final Run FIRST = new Run(LogEntry.at(1000).millis(), 1, false);

    private final CoordinationState state = new CoordinationState();
    private final TaskTable tasks = state.tasks();
    private long now;
    private long lease;
    private long token;

    @BeforeEach
    void declare() {
        lease = ((CoordinationReply.Opened) apply(new LockCommand.Open("n1", 3000, 0))).lease();
        acquire();
        apply(new TaskCommand.Declare(NAME, token, "every 1s"));
        now = 1000;
    }

    private CoordinationReply apply(CoordinationCommand command) {
        return state.apply(command, LogEntry.at(now));
    }

    private void acquire() {
        token = ((CoordinationReply.Claimed) apply(new LockCommand.Acquire(lease, 1, NAME, 1, false))).token();
    }

    private void release() {
        apply(new LockCommand.Release(lease, 1));
    }

    private CoordinationReply start(Run run) {
        return apply(new TaskCommand.Started(NAME, token, run));
    }

    private void end(Run run) {
        apply(new TaskCommand.Ended(NAME, token, run, "OK", ""));
    }

    @Test
    void aFormerHolderCannotStartARun() {
        long former = token;
        release();
        acquire();

        assertEquals(new CoordinationReply.Stale(), apply(new TaskCommand.Started(NAME, former, FIRST)));
        assertNull(tasks.progress(NAME).orElseThrow().running());
        assertInstanceOf(CoordinationReply.Done.class, start(FIRST));
    }

    @Test
    void theHolderOfADeletedScheduleCannotBringItBack() {
        apply(new TaskCommand.Unregister(NAME));

        assertEquals(new CoordinationReply.Stale(), apply(new TaskCommand.Declare(NAME, token, "every 1s")));
        assertEquals(List.of(), tasks.schedules());
        release();
        acquire();
        assertInstanceOf(CoordinationReply.Done.class, apply(new TaskCommand.Declare(NAME, token, "every 1s")));
    }

    @Test
    void anOccurrenceThatHasEndedDoesNotStartAgain() {
        assertInstanceOf(CoordinationReply.Done.class, start(FIRST));
        end(FIRST);
        assertEquals(new CoordinationReply.Busy(), start(FIRST));
    }

    @Test
    void aDelayedCopyOfAnEndIsNotRecordedAndLeavesTheNextRunRunning() {
        start(FIRST);
        end(FIRST);
        now = 2000;
        Run second = new Run(LogEntry.at(now).millis(), 1, false);
        start(second);

        end(FIRST);
        assertEquals(1, tasks.records(NAME).size());
        assertEquals(second, tasks.progress(NAME).orElseThrow().running());
    }

    @Test
    void anOccurrenceDoesNotStartBeforeItsLogTime() {
        now = 999;
        assertEquals(new CoordinationReply.Early(LogEntry.at(now).millis()), start(FIRST));
        now = 1000;
        assertInstanceOf(CoordinationReply.Done.class, start(FIRST));
    }

    @Test
    void aScheduleIsRemovedAfterThirtyDaysOnlyIfItHasNoHolder() {
        release();
        acquire();
        now += Duration.ofDays(30).toMillis();
        apply(new TaskCommand.Tick());
        assertEquals(List.of(NAME), tasks.schedules());

        release();
        now += Duration.ofDays(30).toMillis();
        apply(new TaskCommand.Tick());
        assertEquals(List.of(), tasks.schedules());
    }
}
