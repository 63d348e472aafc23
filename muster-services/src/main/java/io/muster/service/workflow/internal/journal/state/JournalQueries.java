package io.muster.service.workflow.internal.journal.state;

import io.muster.codec.type.Added;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Levels;
import io.muster.service.sharding.internal.ShardQuery;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowQuery;
import io.muster.service.workflow.WorkflowSearch;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.internal.WorkflowEngine;
import io.muster.service.workflow.internal.WorkflowType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** The reads of workflow callers. They are named, so that they also work on a node without the shard. */
public final class JournalQueries {
    /** Asks for the executions after a key. */
    public record Page(WorkflowQuery query, RunKey after, int max) {}

    /** Some executions. */
    public record Infos(List<WorkflowInfo> infos) {}

    /** The position of the last start of each channel. */
    public record Channels(Map<String, Bytes> positions) {}

    /** The steps of an execution. */
    public record History(List<HistoryEntry> entries) {}

    /** Asks for the executions in some states. */
    public record States(List<WorkflowState> states) {}

    /** The keys of some executions. */
    public record Keys(List<RunKey> keys) {}

    /**
     * Asks whether a signal has room. The idempotency key is needed because a receipt stores only a hash of the key of
     * the execution's first signal.
     */
    public record SignalTo(
            RunKey key,
            String name,
            @Added(level = Levels.EVICTION) @Nullable String idempotencyKey) {}

    /**
     * What a sender must know to decide whether an execution has room for a signal.
     *
     * @param bounded whether the limits apply; false if the execution is closed or awaits this signal
     */
    public record SignalRoom(
            UUID runId,
            boolean bounded,
            int unread,

            @Added(level = Levels.JOBS_AND_RETRIES) @Nullable
            String firstSignalKey) {}

    /** Asks whether a search selects a run. */
    public record Candidate(long serial, WorkflowSearch search) {}

    /** The names of sensitive fields. */
    public record Fields(List<String> fields) {}

    /** The numbers of executions in one shard. */
    public record Counts(List<WorkflowSearch.Count> counts) {}

    /** An execution with all that operators can see of it. */
    public record Data(
            WorkflowInfo info,
            JournalTables.Copy copy,
            SortedMap<Integer, Attachments.Checkpoint> checkpoints,
            List<String> sensitive) {}

    /** Asks for a published value. With {@code waits}, the result is null until the value changes or is final. */
    public record ValueOf(RunKey key, String name, @Nullable Bytes known, boolean waits) {}

    /** Asks for a request. With {@code waits}, the result is null until it is answered or its execution closes. */
    public record RequestOf(RunKey key, String id, boolean waits) {}

    /** A request, or null if it is not known; and whether its execution can still answer. */
    public record Standing(Attachments.@Nullable Request request, boolean open) {}

    /** Asks for the outcome of a job's run with at least this serial. */
    public record OutcomeOf(RunKey key, long serial) {}

    /** The rows of a {@link LossTable}. */
    public record Losses(Map<LossTable.Key, LossTable.Row> rows) {}

    /**
     * A job in a list.
     *
     * @param argument null if it is no longer kept
     * @param attempts the attempts that have ended
     * @param nextTry the time of day at which its delay or back-off ends, or 0
     */
    public record JobRow(WorkflowInfo info, @Nullable Bytes argument, int attempts, long nextTry) {}

    /** The first jobs of a search in one shard, whether more follow, and the fields to mask. */
    public record JobRows(List<JobRow> rows, boolean more, List<String> sensitive) {}

    private static final long UNREAD_BYTES_SHOWN = 1 << 20;
    private static final long ARGUMENT_BYTES_LISTED = 512 << 10;

    public static final ShardQuery<RunKey, WorkflowEngine.Snapshot> FIND =
            of("find", RunKey.class, WorkflowEngine.Snapshot.class, JournalTables::snapshot);

    public static final ShardQuery<RunKey, WorkflowEngine.Snapshot> CLOSED = of(
            "closed",
            RunKey.class,
            WorkflowEngine.Snapshot.class,
            (tables, key) -> tables.executions.find(key) == null ? tables.snapshot(key) : null);

    public static final ShardQuery<RunKey, JournalTables.Copy> COPY =
            of("copy", RunKey.class, JournalTables.Copy.class, JournalTables::copy);

    public static final ShardQuery<RunKey, History> HISTORY =
            of("history", RunKey.class, History.class, (tables, key) -> {
                JournalTables.Copy copy = tables.copy(key);
                return copy == null
                        ? null
                        : new History(copy.slots().entrySet().stream()
                                .sorted(Map.Entry.comparingByKey())
                                .map(slot -> slot.getValue().entry(slot.getKey()))
                                .toList());
            });

    public static final ShardQuery<Page, Infos> PAGE = of(
            "page",
            Page.class,
            Infos.class,
            (tables, page) -> new Infos(tables.page(page.query(), page.after(), page.max())));

    public static final ShardQuery<States, Keys> KEYS =
            of("keys", States.class, Keys.class, (tables, wanted) -> new Keys(tables.keys(wanted.states())));

    /** Returns true if dropping a journal would make room, and otherwise null. It takes no argument. */
    public static final ShardQuery<Boolean, Boolean> DROPPABLE =
            of("droppable", Boolean.class, Boolean.class, (tables, _) -> tables.closed.droppable() ? true : null);

    public static final ShardQuery<SignalTo, SignalRoom> SIGNAL_ROOM =
            of("signal-room", SignalTo.class, SignalRoom.class, (tables, signal) -> {
                Execution run = tables.find(signal.key());
                Receipt receipt = run == null ? tables.receipts.find(signal.key()) : null;
                if (receipt != null) {
                    String id = signal.idempotencyKey();
                    boolean first = id != null && tables.receipts.startedWith(signal.key(), receipt.runId(), id);
                    return new SignalRoom(receipt.runId(), false, 0, first ? id : null);
                }
                return run == null
                        ? null
                        : new SignalRoom(
                                run.origin().runId(),
                                !run.state().closed() && !tables.awaits(run, signal.name()),
                                tables.unread(signal.key()).size(),
                                run.storedExtras() == null
                                        ? null
                                        : run.extras().given().firstSignalKey());
            });

    /** Returns the matches of a search: up to one more than its limit, to show whether another page follows. */
    public static final ShardQuery<WorkflowSearch, Infos> SEARCH = of(
            "search",
            WorkflowSearch.class,
            Infos.class,
            (tables, search) -> new Infos(tables.search.find(search, search.limit() + 1).stream()
                    .map(key -> tables.info(key, Objects.requireNonNull(tables.find(key))))
                    .toList()));

    /** Like {@link #SEARCH}, for jobs and with their arguments. Other nodes answer it since command level 8. */
    public static final ShardQuery<WorkflowSearch, JobRows> JOBS =
            of("jobs", WorkflowSearch.class, JobRows.class, JournalQueries::jobs);

    public static final ShardQuery<Boolean, Counts> COUNTS =
            of("counts", Boolean.class, Counts.class, (tables, _) -> new Counts(tables.search.counts()));

    public static final ShardQuery<Boolean, Fields> SENSITIVE =
            of("sensitive", Boolean.class, Fields.class, (tables, _) -> new Fields(tables.attachments.sensitive()));

    public static final ShardQuery<RunKey, Data> DATA = of("data", RunKey.class, Data.class, JournalQueries::data);

    public static final ShardQuery<ValueOf, WorkflowEngine.Published> PUBLISHED = of(
                    "published", ValueOf.class, WorkflowEngine.Published.class, JournalQueries::published)
            .wokenBy(ValueOf::key);

    public static final ShardQuery<RequestOf, Standing> REQUEST = of(
                    "request", RequestOf.class, Standing.class, JournalQueries::standing)
            .wokenBy(RequestOf::key);

    /** Returns the step that awaits an open execution, or null. Since command level 4. */
    public static final ShardQuery<RunKey, Origin.Parent> PARENT =
            of("parent", RunKey.class, Origin.Parent.class, (tables, key) -> {
                Execution run = tables.executions.find(key);
                return run == null ? null : run.origin().parent();
            });

    /** Returns the key of an open run if a search selects it, and otherwise null. Since command level 4. */
    public static final ShardQuery<Candidate, RunKey> MATCH =
            of("match", Candidate.class, RunKey.class, (tables, asked) -> {
                RunKey key = tables.keyOf(asked.serial());
                Execution run = tables.run(asked.serial());
                return key != null && run != null && SearchIndex.selects(asked.search(), run.item(key), run.state())
                        ? key
                        : null;
            });

    /** Returns whether an execution is closed in a shard that does not count bodies in full. Since command level 4. */
    public static final ShardQuery<RunKey, Boolean> UNCOUNTED = of(
            "uncounted",
            RunKey.class,
            Boolean.class,
            (tables, key) ->
                    (tables.allowance.value() > 0 || tables.closed.sharesCauses()) && tables.closed.contains(key));

    /** Returns what an open execution does, or null. Since command level 6. */
    public static final ShardQuery<HolderStatus.Question, HolderStatus> HOLDER =
            of("holder", HolderStatus.Question.class, HolderStatus.class, HolderStatus::of);

    /** Counts the failed executions without the rejections. It takes no argument. Since command level 6. */
    public static final ShardQuery<Boolean, Counts> FAILURE_COUNTS = of(
            "failure-counts", Boolean.class, Counts.class, (tables, _) -> new Counts(tables.closed.failures.counts()));

    /** Searches those executions. It works only on a local replica. */
    public static final ShardQuery<WorkflowSearch, Infos> FAILURES = of(
            "failures",
            WorkflowSearch.class,
            Infos.class,
            (tables, search) -> new Infos(tables.closed.failures.find(search, search.limit()).stream()
                    .map(key -> tables.info(key, Objects.requireNonNull(tables.find(key))))
                    .toList()));

    /** Returns the rows of the loss table. It takes no argument. Other nodes answer it since command level 6. */
    public static final ShardQuery<Boolean, Losses> LOSSES =
            of("losses", Boolean.class, Losses.class, (tables, _) -> new Losses(tables.losses.all()));

    /** Returns the serial for {@link #OUTCOME} that covers all enqueues so far. Since command level 6. */
    public static final ShardQuery<RunKey, Long> AWAITED =
            of("awaited", RunKey.class, Long.class, (tables, key) -> tables.followUps.awaitedSerial(key, tables));

    /** Like {@link #CLOSED}, but also finds a job that a refresh has replaced. Since command level 6. */
    public static final ShardQuery<OutcomeOf, WorkflowEngine.Snapshot> OUTCOME = of(
                    "outcome",
                    OutcomeOf.class,
                    WorkflowEngine.Snapshot.class,
                    (tables, wanted) -> tables.followUps.outcome(wanted.key(), wanted.serial(), tables))
            .wokenBy(OutcomeOf::key);

    /** Returns whether an execution has ended with a rejection. Since command level 6. */
    public static final ShardQuery<RunKey, Boolean> REJECTED =
            of("rejected", RunKey.class, Boolean.class, (tables, key) -> {
                ClosedEntry entry = tables.closed.entry(key);
                return entry != null && entry.state() == WorkflowState.FAILED && !entry.isFailure();
            });

    /** Returns the position of the last start that has arrived on a channel, or null. Since command level 7. */
    public static final ShardQuery<String, Bytes> RECEIVED =
            of("received", String.class, Bytes.class, (tables, channel) -> tables.channels.find(channel));

    /** Returns the last positions of all channels. Since command level 7. */
    public static final ShardQuery<Boolean, Channels> CHANNELS = of(
            "channels",
            Boolean.class,
            Channels.class,
            (tables, _) -> new Channels(new TreeMap<>(tables.channels.rows())));

    public static final List<ShardQuery<?, ?>> ALL = List.of(
            CHANNELS,
            RECEIVED,
            FIND,
            CLOSED,
            COPY,
            HISTORY,
            PAGE,
            KEYS,
            DROPPABLE,
            SIGNAL_ROOM,
            SEARCH,
            JOBS,
            COUNTS,
            SENSITIVE,
            DATA,
            PUBLISHED,
            REQUEST,
            PARENT,
            MATCH,
            UNCOUNTED,
            HOLDER,
            AWAITED,
            OUTCOME,
            REJECTED,
            FAILURE_COUNTS,
            LOSSES);

    private JournalQueries() {}

    private static JobRows jobs(JournalTables tables, WorkflowSearch search) {
        List<RunKey> keys = tables.search.find(search, WorkflowType.JOB_PREFIX, search.limit() + 1);
        List<JobRow> rows = new ArrayList<>();
        long bytes = 0;
        while (rows.size() < Math.min(keys.size(), search.limit()) && bytes < ARGUMENT_BYTES_LISTED) {
            RunKey key = keys.get(rows.size());
            JournalTables.Copy copy = Objects.requireNonNull(tables.copy(key));
            Execution run = copy.execution();
            Slot step = copy.slots().get(0);
            long nextTry = tables.timers
                    .due(new Slot.Key(run.serial(), step == null ? JournalTables.DELAY : 0))
                    .map(time -> time.toEpochMilli() - tables.clock.lead())
                    .orElse(0L);
            Bytes argument = run.runInput();
            rows.add(new JobRow(tables.info(key, run), argument, step == null ? 0 : step.attempts(), nextTry));
            bytes += run.failure().length() + (argument == null ? 0 : argument.size());
        }
        return new JobRows(rows, rows.size() < keys.size(), tables.attachments.sensitive());
    }

    private static @Nullable Data data(JournalTables tables, RunKey key) {
        JournalTables.Copy copy = tables.wholeCopy(key, UNREAD_BYTES_SHOWN);
        return copy == null
                ? null
                : new Data(
                        tables.info(key, copy.execution()),
                        copy,
                        tables.attachments.checkpoints(copy.execution().serial()),
                        tables.attachments.sensitive());
    }

    private static WorkflowEngine.@Nullable Published published(JournalTables tables, ValueOf wanted) {
        if (tables.executions.find(wanted.key()) != null) {
            Bytes value = tables.attachments.annex(wanted.key()).published().get(wanted.name());
            return wanted.waits() && Objects.equals(value, wanted.known())
                    ? null
                    : new WorkflowEngine.Published(value, false);
        }
        JournalTables.Copy closed = tables.closed.find(wanted.key());
        return closed == null
                ? null
                : new WorkflowEngine.Published(closed.kept().annex().published().get(wanted.name()), true);
    }

    /**
     * Returns the state of a request. A waiting caller gets null until there is an answer or the execution closes, even
     * for an unknown request, which its replica may not have yet.
     */
    private static @Nullable Standing standing(JournalTables tables, RequestOf wanted) {
        if (tables.executions.find(wanted.key()) != null) {
            Attachments.Request request = tables.attachments.request(wanted.key(), wanted.id());
            return wanted.waits() && (request == null || request.answer() == null) ? null : new Standing(request, true);
        }
        JournalTables.Copy closed = tables.closed.find(wanted.key());
        return closed == null ? null : new Standing(closed.kept().request(wanted.id()), false);
    }

    private static <A, T> ShardQuery<A, T> of(
            String name, Class<A> argument, Class<T> result, BiFunction<JournalTables, A, @Nullable T> query) {
        return ShardQuery.of(
                JournalState.PART, name, argument, result, (state, value) -> query.apply(state.tables(), value));
    }
}
