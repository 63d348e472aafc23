package io.muster.service.workflow.internal;

import io.muster.IdempotencyConflictException;
import io.muster.ServiceException;
import io.muster.codes.ServiceCodes;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Names;
import io.muster.service.internal.WorkflowThread;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.StartOutcome;
import io.muster.service.workflow.WorkflowState;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Starts executions of a known type: now, in bulk, or from a stored form. This class is thread-safe. */
public final class Starts {
    private static final int BULK_MAX = 100_000;

    private final WorkflowCatalog catalog;
    private final WorkflowEngine engine;

    /**
     * An execution that a stored start has created. Repeating that start finds it and has no effect.
     *
     * @param type the name of its type
     * @param key its key
     * @param runId its run id
     * @param job whether it is a job
     * @param refusesRepetitionFor how long after its end a repeated start is still recognized
     */
    public record Created(String type, String key, String runId, boolean job, Duration refusesRepetitionFor) {}

    Starts(WorkflowCatalog catalog, WorkflowEngine engine) {
        this.catalog = catalog;
        this.engine = engine;
    }

    WorkflowEngine.Launch launch(StartOptions options, WorkflowEngine.@Nullable Message signal) {
        return new WorkflowEngine.Launch(
                Objects.requireNonNull(options, "options"),
                catalog.contexts().capture(catalog.monitor().tracer()),
                signal,
                catalog.monitor().nextOrder(),
                null,
                false);
    }

    /** Returns a key that no other call on any node returns. */
    public String newKey() {
        return UUID.nameUUIDFromBytes(catalog.monitor().newId().getBytes(StandardCharsets.UTF_8))
                .toString();
    }

    /** Encodes a start, with the context of the calling thread. It needs no quorum. */
    public StoredStart prepare(WorkflowType type, @Nullable Object input, StartOptions options) {
        WorkflowThread.forbid("Workflows");
        return StoredStart.of(type, type.encodeInput(input), launch(options, null));
    }

    /** Like {@link #prepare}, for a job whose key comes from {@link #newKey} if the caller has chosen none. */
    public StoredStart prepare(
            WorkflowType type, @Nullable String chosenKey, @Nullable Object input, StartOptions options) {
        StoredStart start = prepare(type, input, options);
        return chosenKey == null ? start.withKeyWindow(StoredStart.GENERATED_KEY) : start;
    }

    WorkflowEngine.Launched start(
            WorkflowType type, String key, boolean generatedKey, @Nullable Object input, StartOptions options) {
        WorkflowThread.forbid("Workflows");
        Names.check("workflow execution", key);
        return start(type, key, type.encodeInput(input), launch(options, null).withGeneratedKey(generatedKey));
    }

    private WorkflowEngine.Launched start(WorkflowType type, String key, Bytes input, WorkflowEngine.Launch launch) {
        try {
            return engine.start(type, key, input, launch);
        } catch (ServiceException refused) {
            if (refused.reason() != ServiceException.Reason.CONFLICT) {
                throw refused;
            }
            return sameStart(type, key, input).orElseThrow(() -> refused);
        }
    }

    /**
     * Returns the existing execution if its decoded input is equal. Engines compare only bytes, which change when the
     * input's class gains a field.
     */
    private Optional<WorkflowEngine.Launched> sameStart(WorkflowType type, String key, Bytes input) {
        return engine.execution(type.name(), key)
                .started()
                .filter(first -> type.sameInput(first.input(), input))
                .map(first -> new WorkflowEngine.Launched(first.runId(), false));
    }

    /**
     * Makes a stored start, once for each idempotency key. An external engine relies on the execution's key alone.
     *
     * @return the new execution, or null if only the idempotency key prevents a second effect
     * @throws ServiceException with {@code UNAVAILABLE} if this node lacks the code
     */
    public @Nullable Created start(StoredStart stored, String key, String idempotencyKey) {
        WorkflowType type = catalog.workflow(stored.type());
        if (type == null) {
            throw new ServiceException(
                    ServiceCodes.JOB_CODE_ABSENT,
                    ServiceException.Reason.UNAVAILABLE,
                    "this node lacks the code of '" + stored.type() + "': deploy it under that name");
        }
        var launch = new WorkflowEngine.Launch(
                stored.options().restored(),
                stored.context(),
                null,
                stored.order(),
                idempotencyKey,
                stored.keyWindow() == StoredStart.GENERATED_KEY);
        try {
            WorkflowEngine.Launched launched = start(type, key, stored.input(), launch);
            // Reports only a new execution, because the key window of an existing one may be almost over.
            if (launched.created() && mayReleaseKey(stored)) {
                Duration window =
                        type.keyWindow() == 0 ? type.options().retention() : Duration.ofMillis(type.keyWindow());
                return new Created(type.name(), key, launched.runId(), type.job(), window);
            }
        } catch (IdempotencyConflictException e) {
            Driver.LOG.log(
                    Level.DEBUG, () -> "a node with other code has already started " + stored.type() + "/" + key);
        }
        return null;
    }

    /** Returns whether the execution that a stored start creates would refuse a repetition of that start. */
    public boolean mayReleaseKey(StoredStart stored) {
        return stored.keyWindow() != StoredStart.GENERATED_KEY
                && stored.options().ifClosed() == StartOptions.IfClosed.KEEP
                && (stored.job() || engine.leavesReceipts());
    }

    /** Returns whether an execution still has its key, and can lose it only to an explicit deletion or replacement. */
    public boolean keepsItsKey(Created run) {
        // A job that is cancelled gives its key to the next start.
        return engine.find(run.type, run.key)
                .map(WorkflowEngine.Snapshot::info)
                .filter(info -> info.runId().equals(run.runId) && (!run.job || info.state() == WorkflowState.COMPLETED))
                .isPresent();
    }

    /** Starts many jobs of one type; see {@link WorkflowEngine#startAll}. */
    public List<StartOutcome> startAll(WorkflowType type, List<String> keys, List<StoredStart> starts) {
        WorkflowThread.forbid("Jobs");
        catalog.contexts().noteDirectCall("enqueue");
        keys.forEach(key -> Names.check("job", key));
        return startInBulk(type, keys, starts);
    }

    /** Starts many workflows of one type, after it has checked and encoded them all. */
    Map<String, StartOutcome> startAll(WorkflowType type, Map<String, ?> inputs, StartOptions options) {
        if (inputs.size() > BULK_MAX) {
            throw new IllegalArgumentException(
                    inputs.size() + " workflows in one call: start at most " + BULK_MAX + " at a time");
        }
        catalog.contexts().noteDirectCall("start");
        List<String> keys = new ArrayList<>();
        List<StoredStart> starts = new ArrayList<>();
        inputs.forEach((key, input) -> {
            keys.add(Names.check("workflow execution", key));
            starts.add(prepare(type, input, options));
        });
        List<StartOutcome> inBulk = engine.startsWorkflowsInBulk() ? startInBulk(type, keys, starts) : null;
        Map<String, StartOutcome> outcomes = new LinkedHashMap<>();
        for (int i = 0; i < keys.size(); i++) {
            outcomes.put(
                    keys.get(i),
                    inBulk != null
                            ? inBulk.get(i)
                            : startOne(type, keys.get(i), starts.get(i).input(), options));
        }
        return Collections.unmodifiableMap(outcomes);
    }

    private StartOutcome startOne(WorkflowType type, String key, Bytes input, StartOptions options) {
        try {
            return start(type, key, input, launch(options, null)).created()
                    ? StartOutcome.CREATED
                    : StartOutcome.EXISTS;
        } catch (ServiceException e) {
            if (e.reason() == ServiceException.Reason.CONFLICT || e.reason() == ServiceException.Reason.CLOSED) {
                return StartOutcome.CONFLICT;
            }
            throw e;
        }
    }

    private List<StartOutcome> startInBulk(WorkflowType type, List<String> keys, List<StoredStart> starts) {
        List<StartOutcome> outcomes = new ArrayList<>(engine.startAll(keys, starts));
        for (int i = 0; i < keys.size(); i++) {
            if (outcomes.get(i) == StartOutcome.CONFLICT
                    && starts.get(i).options().ifClosed() != StartOptions.IfClosed.REFUSE
                    && sameStart(type, keys.get(i), starts.get(i).input()).isPresent()) {
                outcomes.set(i, StartOutcome.EXISTS);
            }
        }
        return outcomes;
    }
}
