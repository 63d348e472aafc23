package io.muster.service.workflow.internal.journal.state;

import io.muster.codec.type.Added;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Counter;
import io.muster.service.internal.GroupClock;
import io.muster.service.internal.Levels;
import io.muster.service.internal.Table;
import io.muster.service.internal.Timers;
import io.muster.service.internal.stalls.Outcomes;
import io.muster.service.queue.internal.TicketTable;
import io.muster.service.sharding.internal.PartTables;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowQuery;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.internal.WorkflowEngine;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The tables of the workflows in one shard, their indexes, and the queries on them. */
public final class JournalTables {
    public static final int SLOTS_MAX = 10_000;
    static final long BYTES_MAX = 4L << 20;
    /** The journal size up to which the results of steps that have already begun are still stored. */
    public static final long RESULTS_MAX = 2 * BYTES_MAX;
    /** The reason for parking a run whose journal has reached {@code RESULTS_MAX}. */
    public static final String FULL_OF_RESULTS = "the results of parallel steps have filled the journal's "
            + RESULTS_MAX + " bytes; its history shows the steps that lost their result or did not run."
            + " Cancel the execution, and let the steps return references to large data";

    /** Compensations may go on until a journal has this size, also if results have filled it. */
    static final long COMPENSATIONS_MAX = 3 * BYTES_MAX;
    /** Beyond this size of its arguments and stack traces, a journal keeps only what replays depend on. */
    static final long DETAILS_MAX = 1L << 20;

    public static final int SIGNALS_MAX = WorkflowEngine.SIGNALS_MAX;

    /** The timer for the closed execution that expires first. No run has the serial 0. */
    static final Slot.Key RETENTION = new Slot.Key(0, -1);

    /** The pseudo-position of the timer that ends the delay of a start. */
    static final int DELAY = -2;
    /** The pseudo-position of the timer that cancels an execution at its deadline. */
    static final int DEADLINE = -3;

    final SearchIndex search = new SearchIndex();
    public final Attachments attachments;
    public final TicketTable tickets;
    /** The open executions. */
    public final Table<RunKey, Execution> executions;

    public final ClosedRuns closed;
    public final LossTable losses;
    public final Counter allowance;
    final Receipts receipts = new Receipts();

    /** The log time at which the last evicted execution would have expired. */
    final Counter evictedUntil;

    public final Table<Slot.Key, Slot> slots;
    final Table<SignalKey, Signal> signals;
    final Timers<Slot.Key> timers;
    final Counter serials;

    /** The position of the last start of each channel. There is one channel for each group, workflow and queue. */
    final Table<String, Bytes> channels;

    /** The log time at which each type last lost data within a retention that the application has set. */
    final Table<String, Long> cuts;

    public final GroupClock clock;

    private final Map<Long, RunKey> bySerial = new HashMap<>();
    private final Map<WorkflowState, TreeSet<RunKey>> byState = new EnumMap<>(WorkflowState.class);
    private final TreeSet<Slot.Key> due = new TreeSet<>();
    private final TreeSet<Slot.Key> failing = new TreeSet<>();
    private final Map<RunKey, TreeMap<Long, String>> unread = new HashMap<>();

    record SignalKey(RunKey key, long number) {}

    /** An unread signal. */
    public record Signal(String name, Bytes value) {}

    /** An execution with its journal, by position. */
    public record Copy(
            Execution execution,
            Map<Integer, Slot> slots,
            @Added(level = Levels.JOBS_AND_RETRIES) Attachments.@Nullable Kept attached) {
        /** Returns this copy with the compensations and the retry point that a dry replay has reconstructed. */
        public Copy explained(JournalCommand.Explain by) {
            return new Copy(
                    execution.withExtras(execution.extras().with(by.compensations(), by.retryPoint())),
                    slots,
                    attached);
        }

        /** Returns whether a full shard has evicted the steps. */
        public boolean lacksSteps() {
            return execution.state().closed() && execution.length() > 0 && slots.isEmpty();
        }

        /** Returns a copy of a closed execution without its journal, input, fault and attachments. */
        Copy withoutJournal() {
            return new Copy(execution.withoutDetails(), Map.of(), null);
        }

        /** Like {@code withoutJournal}, but keeps the requests and published values. Used from command level 4 on. */
        Copy slim() {
            return new Copy(execution.withoutDetails(), Map.of(), kept().forCallers());
        }

        /** Returns the attachments, or {@link Attachments.Kept#NONE}. */
        public Attachments.Kept kept() {
            return attached == null ? Attachments.Kept.NONE : attached;
        }
    }

    final ScheduleRef.Sender schedules;
    public final Outcomes outcomes;
    final FollowUps followUps;

    JournalTables(PartTables tables, ClosedStore store, ScheduleRef.Sender schedules, Outcomes outcomes) {
        this.outcomes = outcomes;
        followUps = new FollowUps(tables);
        this.schedules = schedules;
        clock = tables.clock();
        allowance = tables.counter("allowance");
        closed = new ClosedRuns(store, tables, allowance, search);
        attachments = new Attachments(tables);
        tickets = new TicketTable(tables);
        losses = new LossTable(tables);
        tables.add("closed", closed, closed::weight);
        tables.add("receipts", receipts, receipts::weight);
        evictedUntil = tables.counter("evicted-until");
        executions = tables.table("executions", RunKey.class, Execution.class, (key, row) -> row.weight(key));
        slots = tables.table("slots", Slot.Key.class, Slot.class, (_, row) -> row.weight() + row.detailWeight());
        signals = tables.table(
                "signals",
                SignalKey.class,
                Signal.class,
                (_, row) -> 400L + row.name().length() + row.value().size());
        timers = tables.timers("timers", Slot.Key.class);
        timers.coarsen(RETENTION);
        serials = tables.counter("serials");
        channels = tables.table("channels", String.class, Bytes.class, (_, _) -> 0);
        cuts = tables.table("cuts", String.class, Long.class, (_, _) -> 0);
        executions.index(this::indexExecution);
        slots.index((key, before, after) -> {
            if (after != null && after.phase() == Slot.Phase.DUE) {
                due.add(key);
            } else if (before != null && before.phase() == Slot.Phase.DUE) {
                due.remove(key);
            }
            if (after != null && after.keepsFailing()) {
                failing.add(key);
            } else if (before != null && before.keepsFailing()) {
                failing.remove(key);
            }
        });
        signals.index((key, _, after) -> {
            TreeMap<Long, String> names = unread.computeIfAbsent(key.key(), _ -> new TreeMap<>());
            if (after != null) {
                names.put(key.number(), after.name());
            } else if (names.remove(key.number()) != null && names.isEmpty()) {
                unread.remove(key.key());
            }
        });
    }

    private void indexExecution(RunKey key, @Nullable Execution before, @Nullable Execution after) {
        if (before != null) {
            if (after != null && before.serial() == after.serial() && before.state() == after.state()) {
                return;
            }
            bySerial.remove(before.serial());
            inState(before.state()).remove(key);
            search.remove(before.item(key), before.state());
        }
        if (after != null) {
            bySerial.put(after.serial(), key);
            search.add(after.item(key), after.state());
            byState.computeIfAbsent(after.state(), _ -> new TreeSet<>()).add(key);
        }
    }

    /** Returns the keys of the executions in a state. It must not modify {@code byState}: queries run concurrently. */
    private NavigableSet<RunKey> inState(WorkflowState state) {
        if (state.closed()) {
            return closed.inState(state);
        }
        TreeSet<RunKey> keys = byState.get(state);
        return keys != null ? keys : Collections.emptyNavigableSet();
    }

    /** Returns the key of an open run, or null. */
    public @Nullable RunKey keyOf(long serial) {
        return bySerial.get(serial);
    }

    /** Returns the row of an open run, or null. */
    public @Nullable Execution run(long serial) {
        RunKey key = bySerial.get(serial);
        return key == null ? null : executions.find(key);
    }

    @Nullable
    Slot slot(long serial, int slot) {
        return slots.find(new Slot.Key(serial, slot));
    }

    /** Returns the activities of a run whose next attempt is due. */
    public Map<Integer, Slot> due(long serial) {
        if (due.isEmpty()) {
            return Map.of();
        }
        Map<Integer, Slot> attempts = new TreeMap<>();
        for (Slot.Key key : due.subSet(new Slot.Key(serial, 0), new Slot.Key(serial + 1, 0))) {
            attempts.put(key.slot(), slots.require(key));
        }
        return Collections.unmodifiableMap(attempts);
    }

    /** Returns a view of the activities that {@linkplain Slot#keepsFailing keep failing}, those of old runs first. */
    public Collection<Slot.Key> failing() {
        return failing;
    }

    /** Returns the names of the unread signals of an execution, by number. */
    SortedMap<Long, String> unread(RunKey key) {
        TreeMap<Long, String> names = unread.get(key);
        return names != null ? names : Collections.emptySortedMap();
    }

    /** Returns an open or a closed execution, or null. */
    public @Nullable Execution find(RunKey key) {
        Execution open = executions.find(key);
        Copy copy = open == null ? closed.find(key) : null;
        return copy == null ? open : copy.execution();
    }

    /** Moves an execution that has ended, with its journal, to the closed ones. */
    void close(RunKey key, Execution run, List<Signal> unread, int level, boolean rejected) {
        Copy copy =
                withJournal(run, level >= Levels.JOBS_AND_RETRIES ? attachments.kept(key, run.serial(), unread) : null);
        // A restart before the first step leaves an empty annex, which the copy does not show.
        if (copy.attached() != null || level >= Levels.EVICTION) {
            attachments.remove(key);
            attachments.removeCheckpoints(run.serial());
        }
        copy.slots().keySet().forEach(slot -> slots.remove(new Slot.Key(run.serial(), slot)));
        executions.remove(key);
        closed.add(key, copy, level, run.updated() + clock.lead(), rejected);
        scheduleExpiry();
    }

    /** Moves a closed execution's journal and attachments back to the open tables. The caller must store its row. */
    void reopen(RunKey key, Copy copy) {
        closed.delete(key);
        copy.slots()
                .forEach((slot, row) -> slots.put(new Slot.Key(copy.execution().serial(), slot), row));
        attachments.restore(key, copy.execution().serial(), copy.kept());
        copy.kept().unread().forEach(signal -> new SignalBuffer(this, key).add(signal.name(), signal.value()));
    }

    void scheduleExpiry() {
        ClosedEntry first = closed.firstToExpire();
        long next = Math.min(
                first == null ? Long.MAX_VALUE : first.expires(), Math.min(receipts.nextExpiry(), losses.nextExpiry()));
        if (next != Long.MAX_VALUE && !timers.isSetTo(RETENTION, next)) {
            timers.set(RETENTION, Instant.ofEpochMilli(next));
        }
    }

    /** Returns whether a workflow or job has an execution that runs or waits. */
    public boolean hasWork(String type) {
        return Stream.of(WorkflowState.RUNNING, WorkflowState.WAITING)
                .flatMap(state -> Stream.ofNullable(inState(state).ceiling(new RunKey(type, ""))))
                .anyMatch(key -> key.type().equals(type));
    }

    /** Returns the number of executions in a state. */
    public int count(WorkflowState state) {
        return inState(state).size();
    }

    /** Returns the running executions that meet a condition. */
    public List<Notice.Ready> running(BiPredicate<RunKey, Execution> wanted) {
        return inState(WorkflowState.RUNNING).stream()
                .filter(key -> wanted.test(key, executions.require(key)))
                .map(key -> new Notice.Ready(executions.require(key).serial(), key.type()))
                .toList();
    }

    /** Returns the keys of the executions in some states. */
    public List<RunKey> keys(List<WorkflowState> states) {
        return states.stream().flatMap(state -> inState(state).stream()).toList();
    }

    /** Returns whether an execution waits for a signal of this name. */
    boolean awaits(Execution run, String signal) {
        Execution.Await await = run.await();
        Slot slot = await == null ? null : slot(run.serial(), await.slot());
        return slot != null
                && !slot.done()
                && slot.kind() == HistoryEntry.Kind.SIGNAL
                && slot.name().equals(signal);
    }

    /**
     * Returns the {@linkplain Origin#runName names} of the runs that may have a step without a recorded outcome: the
     * open ones, and the terminated ones, which the retry of a parent continues.
     */
    public Set<String> unsettledRunNames() {
        return Stream.of(WorkflowState.values())
                .filter(state -> !state.closed() || state == WorkflowState.TERMINATED)
                .flatMap(state -> inState(state).stream())
                .map(key -> Objects.requireNonNull(find(key)).origin().runName())
                .collect(Collectors.toSet());
    }

    /** Returns an open or a closed execution with its journal, or null. */
    public @Nullable Copy copy(RunKey key) {
        Execution run = executions.find(key);
        return run == null ? closed.find(key) : withJournal(run, null);
    }

    /** Like {@link #copy}, but an open execution has its attachments too, with unread signals up to a size. */
    @Nullable
    Copy wholeCopy(RunKey key, long unreadBytes) {
        Execution open = executions.find(key);
        return open == null
                ? closed.find(key)
                : withJournal(
                        open, attachments.kept(key, open.serial(), new SignalBuffer(this, key).oldest(unreadBytes)));
    }

    Copy withJournal(Execution run, Attachments.@Nullable Kept attached) {
        Slot only = run.length() == 1 ? slot(run.serial(), 0) : null;
        if (only != null) {
            return new Copy(run, Collections.singletonMap(0, only), attached);
        }
        Map<Integer, Slot> journal = new TreeMap<>();
        for (int i = 0; i < run.length(); i++) {
            Slot slot = slot(run.serial(), i);
            if (slot != null) {
                journal.put(i, slot);
            }
        }
        return new Copy(run, journal, attached);
    }

    /** Returns the first matches after a key, at most {@code max} in total. */
    List<WorkflowInfo> page(WorkflowQuery query, RunKey after, int max) {
        List<RunKey> keys = new ArrayList<>();
        for (WorkflowState state : query.state() == null ? List.of(WorkflowState.values()) : List.of(query.state())) {
            collect(inState(state), query, after, keys.size() + max, keys);
        }
        return keys.stream()
                .sorted()
                .limit(max)
                .map(key -> info(key, Objects.requireNonNull(find(key))))
                .toList();
    }

    /** Adds the matching keys to {@code keys}. It seeks to the prefix in each type, so other keys cost nothing. */
    private static void collect(
            NavigableSet<RunKey> all, WorkflowQuery query, RunKey after, int max, List<RunKey> keys) {
        String only = query.type();
        RunKey next = all.higher(after);
        while (next != null && keys.size() < max && (only == null || next.type().compareTo(only) <= 0)) {
            RunKey first = new RunKey(only == null ? next.type() : only, query.keyPrefix());
            if (next.compareTo(first) < 0) {
                next = all.ceiling(first);
            } else if (next.key().startsWith(query.keyPrefix())) {
                keys.add(next);
                next = all.higher(next);
            } else {
                next = all.ceiling(new RunKey(next.type() + '\0', ""));
            }
        }
    }

    WorkflowEngine.@Nullable Snapshot snapshot(RunKey key) {
        Execution run = find(key);
        if (run != null) {
            return snapshot(key, run);
        }
        Receipt receipt = receipts.find(key);
        return receipt == null ? null : new WorkflowEngine.Snapshot(receipt.info(key), Bytes.EMPTY, null, true, null);
    }

    WorkflowEngine.Snapshot snapshot(RunKey key, Execution run) {
        return new WorkflowEngine.Snapshot(
                info(key, run),
                run.result(),
                run.fault(),
                false,
                Objects.toString(run.origin().first(), null));
    }

    /** Returns the {@link Origin#firstRunId} of the execution with a key, or null. A receipt has only its own id. */
    @Nullable
    UUID firstRunId(RunKey key) {
        Execution run = find(key);
        if (run != null) {
            return run.origin().firstRunId();
        }
        Receipt receipt = receipts.find(key);
        return receipt == null ? null : receipt.runId();
    }

    WorkflowInfo info(RunKey key, Execution run) {
        return new WorkflowInfo(
                key.type(),
                key.key(),
                run.origin().runId().toString(),
                run.state(),
                run.origin().spec().version(),
                run.status(),
                waitingFor(run),
                run.failure(),
                run.cancel() != Execution.Cancel.NONE,
                run.length(),
                Instant.ofEpochMilli(run.origin().started()),
                Instant.ofEpochMilli(run.updated()));
    }

    private String waitingFor(Execution run) {
        Optional<Instant> delayed = timers.due(new Slot.Key(run.serial(), DELAY));
        if (delayed.isPresent()) {
            return "its start at " + delayed.get().minusMillis(clock.lead());
        }
        for (TicketTable.Ticket ticket :
                run.stall().isEmpty() ? tickets.of(run.serial()) : List.<TicketTable.Ticket>of()) {
            if (!ticket.granted()) {
                return "a slot of queue '" + ticket.claim().queue() + "'";
            }
        }
        Execution.Await await = run.await();
        Slot slot = await == null ? null : slot(run.serial(), await.slot());
        if (await == null || slot == null || !run.stall().isEmpty()) {
            return run.stall();
        }
        return (slot.phase() == Slot.Phase.BACKOFF ? "a retry of " : "")
                + Slot.describe(slot.kind(), slot.name())
                + (slot.kind() == HistoryEntry.Kind.CHILD ? " with the key " + run.stepKey(await.slot(), slot) : "")
                + timers.due(new Slot.Key(run.serial(), await.slot()))
                        .map(time -> " until " + time.minusMillis(clock.lead()))
                        .orElse("");
    }

    /** Returns whether an open run has begun an activity or a child, which its code may have to compensate. */
    public boolean hasEffects(Execution run) {
        return IntStream.range(0, run.length())
                .mapToObj(i -> slot(run.serial(), i))
                .anyMatch(row -> row != null && row.hasEffect());
    }
}
