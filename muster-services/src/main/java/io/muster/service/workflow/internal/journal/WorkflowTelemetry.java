package io.muster.service.workflow.internal.journal;

import io.muster.service.internal.CallContexts;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.internal.ActivityType;
import io.muster.service.workflow.internal.Attempt;
import io.muster.service.workflow.internal.WorkflowCatalog;
import io.muster.service.workflow.internal.journal.state.Execution;
import io.muster.service.workflow.internal.journal.state.RunKey;
import io.muster.spi.Telemetry;
import io.muster.spi.Tracer;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** The metrics and spans of workflows. All spans of one execution share a trace, on whichever node they are made. */
public final class WorkflowTelemetry {
    private final Telemetry telemetry;
    private final WorkflowCatalog catalog;
    private final Map<Series, LongAdder> counters = new ConcurrentHashMap<>();
    private final Map<String, LongAdder> successes = new ConcurrentHashMap<>();
    private final Map<String, LongAdder> failures = new ConcurrentHashMap<>();
    private final LongAdder replayed;

    private record Series(
            String metric, String type, @Nullable WorkflowState state) {
        String name() {
            return metric + "{type=\"" + type + (state == null ? "" : "\",state=\"" + label(state)) + "\"}";
        }
    }

    WorkflowTelemetry(Telemetry telemetry, WorkflowCatalog catalog) {
        this.telemetry = telemetry;
        this.catalog = catalog;
        this.replayed = telemetry.counter("muster_workflow_steps_replayed_total");
    }

    private static String trace(RunKey key, UUID runId) {
        return "workflow/" + key + "/" + runId;
    }

    void gauges(ToLongFunction<WorkflowState> executions) {
        for (WorkflowState state : WorkflowState.values()) {
            telemetry.gauge("muster_workflows{state=\"" + label(state) + "\"}", () -> executions.applyAsLong(state));
        }
    }

    private static String label(WorkflowState state) {
        return state.name().toLowerCase(Locale.ROOT);
    }

    /** Increments a counter. Only registered workflow names become labels, which bounds their number. */
    private void count(String metric, String type, @Nullable WorkflowState state) {
        String label = catalog.workflow(type) == null ? "" : type;
        counters.computeIfAbsent(new Series(metric, label, state), series -> telemetry.counter(series.name()))
                .increment();
    }

    /** Counts the recorded steps of a replay. */
    public void replayed(int steps) {
        replayed.add(steps);
    }

    /** Counts a new execution. */
    public void started(String type) {
        count("muster_workflows_started_total", type, null);
    }

    /** Counts a closed execution. */
    public void closed(String type, WorkflowState state) {
        count("muster_workflows_closed_total", type, state);
    }

    /** Counts an execution whose own code has thrown a {@code WorkflowFailure}. */
    public void rejected(String type) {
        count("muster_workflows_rejected_total", type, null);
    }

    /** Counts a parked execution. */
    public void parked(String type) {
        count("muster_workflows_parked_total", type, null);
    }

    /** Counts an attempt at an activity. */
    public void attempted(ActivityType type, boolean succeeded) {
        (succeeded ? successes : failures)
                .computeIfAbsent(
                        type.name(),
                        name -> telemetry.counter("muster_activity_attempts_total{activity=\"" + name + "\",outcome=\""
                                + (succeeded ? "ok" : "failed") + "\"}"))
                .increment();
    }

    /** Records the start as a span in the execution's trace, which is the caller's trace if there is one. */
    void linkStart(RunKey key, UUID runId, Map<String, String> context) {
        span(key, runId, context, "muster.workflow.start").end(null);
    }

    /** Starts the span of a replay. */
    public Tracer.Span replay(RunKey key, Execution run) {
        return span(key, run.origin().runId(), contextOf(run), "muster.workflow.run");
    }

    private static Map<String, String> contextOf(Execution run) {
        return run.extras().given().context();
    }

    private Tracer.Span span(RunKey key, UUID runId, Map<String, String> context, String name) {
        return CallContexts.startSpan(
                telemetry.tracer(),
                context,
                trace(key, runId),
                name,
                Map.of("muster.workflow.type", key.type(), "muster.workflow.key", key.key()));
    }

    /** Starts the span of an attempt. */
    public Tracer.Span activity(RunKey key, Execution run, ActivityType type, Attempt attempt) {
        Map<String, String> attributes = Map.of(
                "muster.activity.name", type.name(),
                "muster.activity.key", attempt.key(),
                "muster.activity.attempt", Integer.toString(attempt.attempt()));
        return CallContexts.startSpan(
                telemetry.tracer(), contextOf(run), trace(key, run.origin().runId()), "muster.activity", attributes);
    }
}
