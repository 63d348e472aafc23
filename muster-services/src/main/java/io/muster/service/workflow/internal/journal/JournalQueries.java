package io.muster.service.workflow.internal.journal;

import io.muster.service.sharding.internal.ShardQuery;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowQuery;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.internal.WorkflowEngine;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** The reads of workflow callers. They are named, so that they also work on a node without the shard. */
final class JournalQueries {
    record Page(WorkflowQuery query, RunKey after, int max) {}

    record Infos(List<WorkflowInfo> infos) {}

    record History(List<HistoryEntry> entries) {}

    record States(List<WorkflowState> states) {}

    record Keys(List<RunKey> keys) {}

    record SignalTo(RunKey key, String name) {}

    /**
     * What decides whether a signal has room.
     *
     * @param bounded false if the execution is closed or awaits this signal
     */
    record SignalRoom(UUID runId, boolean bounded, int unread) {}

    static final ShardQuery<RunKey, WorkflowEngine.Snapshot> FIND =
            of("find", RunKey.class, WorkflowEngine.Snapshot.class, JournalTables::snapshot);

    static final ShardQuery<RunKey, WorkflowEngine.Snapshot> CLOSED = of(
            "closed",
            RunKey.class,
            WorkflowEngine.Snapshot.class,
            (tables, key) -> tables.closed.contains(key) ? tables.snapshot(key) : null);

    static final ShardQuery<RunKey, JournalTables.Copy> COPY =
            of("copy", RunKey.class, JournalTables.Copy.class, JournalTables::copy);

    static final ShardQuery<RunKey, History> HISTORY = of("history", RunKey.class, History.class, (tables, key) -> {
        JournalTables.Copy copy = tables.copy(key);
        return copy == null
                ? null
                : new History(copy.slots().entrySet().stream()
                        .sorted(Map.Entry.comparingByKey())
                        .map(slot -> slot.getValue().entry(slot.getKey()))
                        .toList());
    });

    static final ShardQuery<Page, Infos> PAGE = of(
            "page",
            Page.class,
            Infos.class,
            (tables, page) -> new Infos(tables.page(page.query(), page.after(), page.max())));

    static final ShardQuery<States, Keys> KEYS =
            of("keys", States.class, Keys.class, (tables, wanted) -> new Keys(tables.keys(wanted.states())));

    /** Returns true if dropping a journal would make room, and otherwise null. It takes no argument. */
    static final ShardQuery<Boolean, Boolean> DROPPABLE =
            of("droppable", Boolean.class, Boolean.class, (tables, none) -> tables.closed.droppable() ? true : null);

    static final ShardQuery<SignalTo, SignalRoom> SIGNAL_ROOM =
            of("signal-room", SignalTo.class, SignalRoom.class, (tables, signal) -> {
                Execution run = tables.find(signal.key());
                return run == null
                        ? null
                        : new SignalRoom(
                                run.origin().runId(),
                                !run.state().closed() && !tables.awaits(run, signal.name()),
                                tables.unread(signal.key()).size());
            });

    static final List<ShardQuery<?, ?>> ALL = List.of(FIND, CLOSED, COPY, HISTORY, PAGE, KEYS, DROPPABLE, SIGNAL_ROOM);

    private JournalQueries() {}

    private static <A, T> ShardQuery<A, T> of(
            String name, Class<A> argument, Class<T> result, BiFunction<JournalTables, A, @Nullable T> query) {
        return ShardQuery.of(
                JournalState.PART, name, argument, result, (state, value) -> query.apply(state.tables(), value));
    }
}
