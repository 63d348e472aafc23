package io.muster.service.workflow.internal;

import io.muster.Host;
import io.muster.MusterNode;
import io.muster.codes.ServiceCodes;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Names;
import io.muster.service.internal.Waits;
import io.muster.service.internal.config.ServiceKeys;
import io.muster.service.internal.stalls.OverloadWait;
import io.muster.service.internal.stalls.Stalls;
import io.muster.service.internal.stalls.WorkKind;
import io.muster.service.workflow.ActivityContext;
import io.muster.service.workflow.internal.throttle.ActivityPermits;
import io.muster.service.workflow.internal.throttle.BurstThrottle;
import io.muster.spi.Tracer;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Bounds and watches the workflow code and the activities of one node, for all engines. It turns what an operator must
 * know into log lines and metrics. This class is thread-safe.
 */
public final class WorkflowMonitor {
    private final MusterNode node;
    private final WorkflowCatalog catalog;
    private final Stalls stalls;
    private final LogLimiter log;
    private final ActivityPermits permits;
    private final CodeWatchdog watchdog;
    private final Driver driver;
    private final String startedAt;
    private final AtomicLong lastId = new AtomicLong();
    private final AtomicLong lastOrder = new AtomicLong();

    /** Starts the monitor of a node. */
    public WorkflowMonitor(MusterNode node, WorkflowCatalog catalog, Stalls stalls) {
        this.node = node;
        this.catalog = catalog;
        this.stalls = stalls;
        this.startedAt = node.host().clock().millis() + "." + node.host().nanoTime();
        this.log = new LogLimiter(node.host());
        int capacity = node.config().get(ServiceKeys.WORKFLOW_MAX_ACTIVITIES);
        this.driver = new Driver(node.host(), "muster-workflow-watchdog");
        // No throttle in a simulation, which runs one task at a time and must not depend on real thread states.
        boolean realTime = node.host().clock().equals(InstantSource.system());
        BurstThrottle throttle = realTime
                ? new BurstThrottle(node.host(), node.config().get(ServiceKeys.WORKFLOW_BURST_ACTIVITIES), driver::wake)
                : BurstThrottle.unlimited(node.host());
        this.permits = new ActivityPermits(node, capacity, throttle, stalls.gate());
        this.watchdog = new CodeWatchdog(node.host(), this::blocked);
        if (node.config().client()) {
            return;
        }
        node.telemetry().gauge("muster_activities_running", permits::used);
        node.telemetry().gauge("muster_activities_waiting", permits::waiting);
        node.telemetry().gauge("muster_activities_abandoned", permits::abandoned);
        driver.start(() -> {
            permits.abandonOverdue(this::abandoned);
            return Waits.min(watchdog.look(), throttle.sample());
        });
    }

    /** Returns the limiter of the activities that run at once on this node. */
    public ActivityPermits permits() {
        return permits;
    }

    /** Returns the wait for the writes of an attempt that an external engine runs. */
    public OverloadWait newWait(ActivityType type, BooleanSupplier ended) {
        return stalls.newWait(node.host(), WorkKind.STEP, "activity " + type.name(), ended);
    }

    Host host() {
        return node.host();
    }

    Tracer tracer() {
        return node.telemetry().tracer();
    }

    /** Returns an id that is unique in the cluster, and that cannot equal a caller's idempotency key. */
    String newId() {
        return "\t" + node.id() + "/" + startedAt + "/" + lastId.incrementAndGet();
    }

    long millis() {
        return node.host().clock().millis();
    }

    /** Returns the time in microseconds, strictly increasing, so that queued work keeps its order. */
    public long nextOrder() {
        long now = millis() * 1000;
        return lastOrder.updateAndGet(last -> Math.max(last + 1, now));
    }

    CodeWatchdog watchdog() {
        return watchdog;
    }

    /** Returns a workflow's label in metrics and logs. All unregistered types share "", to bound the labels. */
    private String label(String type) {
        return catalog.workflow(type) == null ? "" : type;
    }

    private void warn(String code, String type, String key, String text, @Nullable Throwable cause) {
        log.warn(code + label(type), code + " workflow " + type + "/" + key + " " + text, cause);
    }

    private void count(String metric, String type) {
        node.telemetry().counter(metric + "{type=\"" + label(type) + "\"}").increment();
    }

    /** Reports a failed attempt, and the delay before the next one if there is one. */
    public void attemptFailed(ActivityType type, ActivityContext attempt, Throwable cause, Optional<Duration> retry) {
        log.warn(
                ServiceCodes.ATTEMPT_FAILED + type.name(),
                ServiceCodes.ATTEMPT_FAILED + " attempt " + attempt.attempt() + " at activity '" + type.name()
                        + "' of workflow "
                        + attempt.workflowKey() + " failed; "
                        + retry.map(delay -> "the next follows in " + delay).orElse("no other follows"),
                StackTraces.unwrap(cause));
    }

    private void abandoned(ActivityPermits.Holder attempt, Throwable where) {
        log.warn(
                ServiceCodes.THREAD_ABANDONED + attempt.activity(),
                ServiceCodes.THREAD_ABANDONED + " activity '" + attempt.activity() + "' of workflow "
                        + attempt.workflowKey()
                        + " has ignored its interrupt for " + ActivityPermits.GRACE.toSeconds()
                        + " s, and its thread is abandoned. This node has " + permits.abandoned()
                        + " such threads, and those beyond " + permits.abandonedMax()
                        + " keep their activity slots. Give the call that hangs a timeout, and restart the node to end"
                        + " them",
                where);
    }

    /** Reports an execution that has ended as failed. */
    public void executionFailed(String type, String key, String failure, @Nullable Fault fault) {
        warn(
                ServiceCodes.EXECUTION_FAILED,
                type,
                key,
                "has failed: " + failure,
                fault == null ? null : fault.recorded());
    }

    /** Reports an enqueue whose time, in epoch milliseconds, had no effect. */
    public void timeIgnored(String type, String key, long wanted, boolean ended) {
        log.warn(
                ServiceCodes.TIME_IGNORED + label(type),
                ServiceCodes.TIME_IGNORED + " an enqueue of " + type + "/" + Names.shown(key, Names.LENGTH_MAX)
                        + " for " + Instant.ofEpochMilli(wanted) + " is ignored, because the job with this key "
                        + (ended ? "has ended, and does not run again" : "exists, and keeps its time")
                        + ". To move a job, call reschedule instead of enqueue",
                null);
    }

    /** Reports a put that has moved the start of a stored schedule to the present. */
    public void scheduleRestarted(String name) {
        log.warn(
                ServiceCodes.SCHEDULE_RESTARTED,
                ServiceCodes.SCHEDULE_RESTARTED + " stored schedule '" + name + "' runs again now, because a put has"
                        + " moved its start. To repeat a put without a run, pass the first start",
                null);
    }

    /** Lists a warning about a limit of one execution, which no node counts between its changes. */
    public void listWarning(String type, String message) {
        stalls.listWarning(type, message);
    }

    /** Reports a signal of another type than the code expects. */
    public void signalSetAside(String type, String key, String signal, String reason) {
        count("muster_workflow_signals_set_aside_total", type);
        stalls.listWarning(
                type,
                ServiceCodes.SIGNAL_SET_ASIDE + " an execution has skipped a signal of another type than its code"
                        + " expects. The node's log names the execution. Send the signal again");
        warn(
                ServiceCodes.SIGNAL_SET_ASIDE,
                type,
                key,
                "has set aside a signal '" + signal + "': " + reason + ". Send it again",
                null);
    }

    /** Describes the unread signals of an execution, given the name of each; empty if there are none. */
    public static String describeUnread(Collection<String> names) {
        if (names.isEmpty()) {
            return "";
        }
        Map<String, Long> counts =
                names.stream().collect(Collectors.groupingBy(name -> name, TreeMap::new, Collectors.counting()));
        String list = counts.entrySet().stream()
                .map(each -> "'" + each.getKey() + "' (" + each.getValue() + ")")
                .collect(Collectors.joining(", "));
        return "unread signals: " + Names.shown(list, Fault.TEXT_MAX / 2);
    }

    /** Reports an execution that has closed with unread signals. */
    public void signalsUnread(String type, String key, Collection<String> names) {
        names.forEach(_ -> count("muster_workflow_signals_unread_total", type));
        warn(ServiceCodes.SIGNALS_UNREAD, type, key, "has ended with " + describeUnread(names), null);
    }

    private void blocked(CodeWatchdog.Watch run, Throwable where) {
        count("muster_workflow_code_blocked_total", run.type);
        warn(
                ServiceCodes.SLOW_WORKFLOW_CODE,
                run.type,
                run.key,
                "has spent " + CodeWatchdog.LIMIT.toSeconds() + " s in its code without a step. Every replay repeats"
                        + " that work: move it to an activity, and call activities only on the workflow's thread",
                where);
    }

    /** Reports a cancellation of an execution whose code has survived an earlier one. */
    public void cancelledAgain(String type, String key) {
        warn(
                ServiceCodes.CANCELLATION_CAUGHT,
                type,
                key,
                "is cancelled again, because it has caught an earlier cancellation. Let CancelledException pass, or"
                        + " terminate the execution",
                null);
    }

    /** Reports that changed code replays a call with other arguments. */
    public void argumentsChanged(String type, String key, String difference) {
        warn(ServiceCodes.ARGUMENTS_CHANGED, type, key, "continues under changed code: " + difference, null);
    }

    /** Ends the monitor's thread. */
    public void stop() {
        driver.stop();
    }
}
