package io.muster.service.workflow.internal.journal.worker;

import io.muster.service.internal.stalls.Outcomes;
import io.muster.service.internal.stalls.Stall;
import io.muster.service.internal.stalls.WorkKind;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.internal.Fault;
import io.muster.service.workflow.internal.journal.state.Execution;
import io.muster.service.workflow.internal.journal.state.JournalState;
import io.muster.service.workflow.internal.journal.state.JournalTables;
import io.muster.service.workflow.internal.journal.state.RunKey;
import io.muster.service.workflow.internal.journal.state.Slot;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the activities of one shard that keep failing while no attempt of their kind succeeds. */
final class FailingSteps {
    /** The most activities examined, which bounds the duration of the shard read. */
    private static final int EXAMINED_MAX = 1000;

    private FailingSteps() {}

    static List<Stall> find(JournalState state, long now) {
        JournalTables tables = state.tables();
        List<Stall> found = tables.failing().stream()
                .limit(EXAMINED_MAX)
                .flatMap(step -> Stream.ofNullable(stall(tables, step, now - tables.clock.lead())))
                .collect(Collectors.toCollection(ArrayList::new));
        // In a backlog or without retries, no single step fails twice.
        for (Outcomes.Series series : tables.outcomes.failing(now)) {
            Stall stall = new Stall(
                    series.last().work(),
                    series.kind().type(),
                    cause(series.kind().activity(), series.last().exception()),
                    series.count() + " attempts in a row have failed, the last for "
                            + series.last().example(),
                    Duration.ofMillis(now - series.since()));
            if (tables.hasWork(stall.subject()) && found.stream().noneMatch(known -> covers(known, stall))) {
                found.add(stall);
            }
        }
        return found;
    }

    private static boolean covers(Stall step, Stall series) {
        return step.subject().equals(series.subject())
                && step.cause().equals(series.cause())
                && step.age().compareTo(series.age()) >= 0;
    }

    private static String cause(String activity, String exception) {
        return "activity '" + activity + "' keeps failing: " + exception;
    }

    private static @Nullable Stall stall(JournalTables tables, Slot.Key step, long now) {
        RunKey key = tables.keyOf(step.serial());
        Execution run = tables.run(step.serial());
        Slot row = tables.slots.require(step);
        Fault fault = row.fault();
        if (key == null || run == null || fault == null || run.state() == WorkflowState.PARKED) {
            return null;
        }
        // An attempt that outlasts the failed ones reports itself, and so does a queue that holds it back.
        boolean underWay = row.phase() == Slot.Phase.DUE || tables.tickets.find(step.serial(), step.slot()) != null;
        if (underWay && now - row.time() > Outcomes.patience(row.elapsed().toMillis() / row.attempts())) {
            return null;
        }
        long success = tables.outcomes.lastSuccess(new Outcomes.Kind(key.type(), row.name())) - tables.clock.lead();
        long since = Math.max(row.time() - row.elapsed().toMillis(), success);
        return new Stall(
                kindOf(run),
                key.type(),
                cause(row.name(), fault.type()),
                key.key() + " has failed " + row.attempts() + " times, last with " + fault.text(),
                Duration.ofMillis(now - since));
    }

    static WorkKind kindOf(Execution run) {
        return run.extras().given().isJob() ? WorkKind.JOB : WorkKind.STEP;
    }
}
