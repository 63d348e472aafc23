package io.muster.service.workflow.internal.journal.worker;

import io.muster.Host;
import io.muster.service.internal.Waits;
import io.muster.service.internal.builds.Definition;
import io.muster.service.internal.builds.WaitingWork;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.internal.WorkflowCatalog;
import io.muster.service.workflow.internal.WorkflowType;
import io.muster.service.workflow.internal.journal.state.Execution;
import io.muster.service.workflow.internal.journal.state.JournalTables;
import io.muster.service.workflow.internal.journal.state.RunKey;
import io.muster.service.workflow.internal.journal.state.ScheduleRef;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Reports the runs of one shard that this node's build cannot run, and decides when one stops waiting. */
final class UnrunnableRuns {

    private static final Duration SEARCH_EVERY = Duration.ofSeconds(30);
    private static final String COMPENSATES =
            " to compensate after a cancellation (terminate it to close it without compensations)";

    private final WaitingWork waiting;
    private final String shard;
    private final Host host;
    private final WorkflowCatalog catalog;
    private List<RunKey> idle = List.of();
    private long nextSearch;

    UnrunnableRuns(WorkflowCatalog catalog, Host host, String shard) {
        this.catalog = catalog;
        this.host = host;
        this.nextSearch = Waits.deadline(host, SEARCH_EVERY);
        this.waiting = catalog.waiting();
        this.shard = shard;
    }

    private static String name(RunKey key) {
        return "workflow " + key.type() + "/" + key.key();
    }

    void report(RunKey key, Definition need, String lacking) {
        waiting.report(name(key), shard, need, lacking);
    }

    void reportLackOfCode(JournalTables tables, RunKey key, Execution run) {
        int version = run.origin().spec().version();
        // Only a running execution names its shard: one that merely waits is no reason to move the shard.
        String place = run.state() == WorkflowState.RUNNING ? shard : "";
        waiting.report(
                name(key),
                place,
                Definition.workflow(key.type(), version),
                "version " + version + " of '" + key.type() + "'"
                        + (run.cancel() != Execution.Cancel.NONE && tables.hasEffects(run) ? COMPENSATES : ""));
    }

    /** Reports the runs without code that wait for a timer or a signal. Returns their number. */
    synchronized int reportIdle(JournalTables tables) {
        if (!catalog.held() && !Waits.left(host, nextSearch).isPositive()) {
            nextSearch = Waits.deadline(host, SEARCH_EVERY);
            idle = tables.keys(List.of(WorkflowState.WAITING));
        }
        List<RunKey> still = new ArrayList<>();
        for (RunKey key : idle) {
            Execution run = tables.find(key);
            WorkflowType type = catalog.workflow(key.type());
            if (run != null
                    && run.state() == WorkflowState.WAITING
                    && (type == null
                            || type.options().version() < run.origin().spec().version())) {
                reportLackOfCode(tables, key, run);
                still.add(key);
            }
        }
        idle = still;
        return still.size();
    }

    /** Returns whether a run is cancelled, and no member has the code that would act on that. */
    boolean cancelled(RunKey key, Execution run) {
        return run.cancel() != Execution.Cancel.NONE && !run.undoes() && waiting.stranded(name(key));
    }

    /**
     * Returns whether a cancelled run is closed without running its code, which no member has. A run that may have
     * something to compensate keeps waiting, until its code is deployed again or an operator terminates it.
     */
    boolean endsWithoutCode(JournalTables tables, RunKey key, Execution run) {
        return cancelled(key, run) && !tables.hasEffects(run);
    }

    /** Returns whether a scheduled run blocks the later runs of its schedule, and no member can run it. */
    boolean blocksScheduleForGood(RunKey key, Execution run) {
        return blocksSchedule(run) && waiting.stranded(name(key));
    }

    /** Returns whether a schedule waits for a run that has nothing to compensate. */
    static boolean blocksSchedule(Execution run) {
        ScheduleRef schedule = run.extras().given().schedule();
        return schedule != null
                && schedule.waits()
                && (run.length() == 0 || run.extras().given().isJob());
    }
}
