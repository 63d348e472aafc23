package io.muster.service.workflow.internal.journal.state;

import io.muster.codec.type.Added;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Levels;
import io.muster.service.internal.Table;
import io.muster.service.sharding.internal.PartTables;
import io.muster.service.workflow.internal.Payloads;
import io.muster.service.workflow.internal.Steps;
import io.muster.service.workflow.internal.WorkflowEngine;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The replicated data beside the journals of open executions: published values, replaced steps, requests and
 * checkpoints. It also has the sensitive fields that any node has reported, so that every node can mask them.
 */
public final class Attachments {
    /** The most answered requests that one execution remembers. */
    static final int ANSWERS_MAX = 1000;

    private static final int UNANSWERED_MAX = 2 * WorkflowEngine.SIGNALS_MAX;
    private static final long ANSWER_BYTES_MAX = 1 << 20;
    private static final int SENSITIVE_MAX = 10_000;

    final Table<RunKey, Annex> annexes;
    public final Table<Slot.Key, Checkpoint> checkpoints;
    public final FormerSteps former;
    private final Table<RequestKey, Request> requests;
    private final Table<String, Boolean> sensitive;
    private final Map<RunKey, TreeMap<Long, String>> requestIds = new HashMap<>();
    private final TreeSet<Slot.Key> checkpointKeys = new TreeSet<>();

    /** The published values of an execution, and the steps that its retries have replaced. */
    public record Annex(SortedMap<String, Bytes> published, List<ReplacedStep> replaced) {
        static final Annex NONE = new Annex(Collections.emptySortedMap(), List.of());

        long weight() {
            return 200
                    + published.entrySet().stream()
                            .mapToLong(each -> 100L
                                    + each.getKey().length()
                                    + each.getValue().size())
                            .sum()
                    + replaced.stream().mapToLong(ReplacedStep::weight).sum();
        }
    }

    /** A step that a retry or a restart has taken out of the journal. */
    public record ReplacedStep(int slot, Slot row, String key, boolean compensation) {
        long weight() {
            return 100 + row.weight() + row.detailWeight();
        }
    }

    /** The latest progress of an activity. {@code time} is the log time of its heartbeat. */
    public record Checkpoint(String name, Bytes value, JournalCommand.Timing attempt, long time) {}

    record RequestKey(RunKey key, String id) {}

    /** A request to an execution. {@code number} gives the order of arrival; {@code hash} covers its name and value. */
    public record Request(String id, long number, long hash, WorkflowEngine.@Nullable Answer answer) {
        long weight() {
            return 400L
                    + id.length()
                    + (answer == null
                            ? 0
                            : answer.value().size()
                                    + Objects.toString(answer.refusal(), "").length());
        }
    }

    /** The attachments that a closed execution keeps, and the signals that it never read. */
    public record Kept(
            Annex annex,
            List<Request> requests,
            List<JournalTables.Signal> unread,
            @Added(level = Levels.EVICTION) @Nullable ForRetry storedForRetry) {
        static final Kept NONE = new Kept(Annex.NONE, List.of(), List.of(), null);

        ForRetry forRetry() {
            return storedForRetry == null ? ForRetry.NONE : storedForRetry;
        }

        /** Returns the requests and the published values, which callers may wait for, or null if there are none. */
        @Nullable
        Kept forCallers() {
            if (requests.isEmpty() && annex.published().isEmpty()) {
                return null;
            }
            return new Kept(new Annex(annex.published(), List.of()), requests, List.of(), null);
        }

        /** Returns the request with an id, or null. */
        public @Nullable Request request(String id) {
            return requests.stream()
                    .filter(each -> each.id().equals(id))
                    .findFirst()
                    .orElse(null);
        }
    }

    /** The former steps and the checkpoints that a closed execution keeps for a later retry. */
    record ForRetry(List<FormerSteps.Step> former, SortedMap<Integer, Checkpoint> checkpoints) {
        static final ForRetry NONE = new ForRetry(List.of(), Collections.emptySortedMap());
    }

    Attachments(PartTables tables) {
        former = new FormerSteps(tables);
        annexes = tables.table("annexes", RunKey.class, Annex.class, (_, row) -> row.weight());
        checkpoints = tables.table(
                "checkpoints",
                Slot.Key.class,
                Checkpoint.class,
                (_, row) -> 400L + row.value().size());
        requests = tables.table("requests", RequestKey.class, Request.class, (_, row) -> row.weight());
        sensitive = tables.table("sensitive", String.class, Boolean.class, (_, _) -> 0);
        requests.index((key, before, after) -> {
            TreeMap<Long, String> ids = requestIds.computeIfAbsent(key.key(), _ -> new TreeMap<>());
            if (after != null) {
                ids.put(after.number(), key.id());
            } else if (before != null && ids.remove(before.number()) != null && ids.isEmpty()) {
                requestIds.remove(key.key());
            }
        });
        checkpoints.index((key, _, after) -> {
            if (after != null) {
                checkpointKeys.add(key);
            } else {
                checkpointKeys.remove(key);
            }
        });
    }

    /** Returns the hash by which a repeated request is recognized. */
    public static long hash(String requestName, Bytes value) {
        return requestName.hashCode()
                ^ ByteBuffer.wrap(Bytes.sha256(value.array())).getLong();
    }

    Annex annex(RunKey key) {
        return Objects.requireNonNullElse(annexes.find(key), Annex.NONE);
    }

    /** Stores published values. If the limits require it, removes older values that are not in {@code values}. */
    void publish(RunKey key, SortedMap<String, Bytes> values) {
        Annex annex = annex(key);
        SortedMap<String, Bytes> all = new TreeMap<>(annex.published());
        all.putAll(values);
        for (String name : annex.published().keySet()) {
            boolean over = all.size() > 2 * Steps.PUBLISHED_MAX
                    || all.values().stream().mapToLong(Bytes::size).sum() > 2L * Payloads.BYTES_MAX;
            if (!over) {
                break;
            }
            if (!values.containsKey(name)) {
                all.remove(name);
            }
        }
        annexes.put(key, new Annex(all, annex.replaced()));
    }

    /** Returns a request of an open execution, or null. */
    public @Nullable Request request(RunKey key, String id) {
        return requests.find(new RequestKey(key, id));
    }

    private List<Request> requests(RunKey key) {
        TreeMap<Long, String> ids = requestIds.get(key);
        return ids == null
                ? List.of()
                : ids.values().stream()
                        .map(id -> requests.require(new RequestKey(key, id)))
                        .toList();
    }

    /** Returns whether the code has left so many requests unanswered that no further one is taken. */
    boolean full(RunKey key) {
        TreeMap<Long, String> ids = requestIds.get(key);
        return ids != null
                && ids.size() >= UNANSWERED_MAX
                && requests(key).stream().filter(each -> each.answer() == null).count() >= UNANSWERED_MAX;
    }

    void add(RunKey key, Request request) {
        requests.put(new RequestKey(key, request.id()), request);
    }

    /** Stores the first answer to a request, and forgets the oldest answers beyond the limits. */
    void answer(RunKey key, String id, WorkflowEngine.Answer answer) {
        Request open = request(key, id);
        if (open == null || open.answer() != null) {
            return;
        }
        int count = 1;
        long bytes = answer.value().size();
        for (Request older : requests(key).reversed()) {
            if (older.answer() != null) {
                bytes += older.answer().value().size();
                if (++count > ANSWERS_MAX || bytes > ANSWER_BYTES_MAX) {
                    requests.remove(new RequestKey(key, older.id()));
                }
            }
        }
        add(key, new Request(id, open.number(), open.hash(), answer));
    }

    /** Returns the checkpoints of a run, by slot. */
    public SortedMap<Integer, Checkpoint> checkpoints(long serial) {
        SortedMap<Integer, Checkpoint> found = new TreeMap<>();
        for (Slot.Key key : checkpointKeys.subSet(new Slot.Key(serial, 0), new Slot.Key(serial + 1, 0))) {
            found.put(key.slot(), checkpoints.require(key));
        }
        return found;
    }

    void removeCheckpoints(long serial) {
        if (checkpoints.size() > 0) {
            checkpoints(serial).keySet().forEach(slot -> checkpoints.remove(new Slot.Key(serial, slot)));
        }
    }

    /** Returns the data of an open execution as a closed one keeps it, or null if there is none. */
    @Nullable
    Kept kept(RunKey key, long serial, List<JournalTables.Signal> unread) {
        List<FormerSteps.Step> steps = former.of(key);
        if (steps.isEmpty()
                && unread.isEmpty()
                && checkpointKeys.isEmpty()
                && annexes.find(key) == null
                && !requestIds.containsKey(key)) {
            return null;
        }
        ForRetry progress = new ForRetry(steps, checkpoints(serial));
        Kept kept = new Kept(annex(key), requests(key), unread, progress.equals(ForRetry.NONE) ? null : progress);
        return kept.equals(Kept.NONE) ? null : kept;
    }

    void remove(RunKey key) {
        annexes.remove(key);
        former.clear(key);
        requests(key).forEach(request -> requests.remove(new RequestKey(key, request.id())));
    }

    /** Removes the rows that restarts below command level 4 have left behind. */
    void removeOrphans(JournalTables tables) {
        List.copyOf(annexes.rows().keySet()).stream()
                .filter(key -> tables.executions.find(key) == null)
                .forEach(annexes::remove);
        List.copyOf(checkpointKeys).stream()
                .filter(key -> tables.keyOf(key.serial()) == null)
                .forEach(checkpoints::remove);
    }

    void restore(RunKey key, long serial, Kept kept) {
        kept.forRetry().former().forEach(step -> former.put(key, step));
        kept.forRetry().checkpoints().forEach((slot, beat) -> checkpoints.put(new Slot.Key(serial, slot), beat));
        if (!kept.annex().equals(Annex.NONE)) {
            annexes.put(key, kept.annex());
        }
        kept.requests().forEach(request -> add(key, request));
    }

    void addSensitive(List<String> fields) {
        fields.stream().takeWhile(_ -> sensitive.size() < SENSITIVE_MAX).forEach(field -> sensitive.put(field, true));
    }

    /** Returns the fields that no node may show. */
    public List<String> sensitive() {
        return List.copyOf(sensitive.rows().keySet());
    }
}
