package io.muster.temporal;

import io.muster.codec.view.Secrets;
import io.muster.service.internal.Bytes;
import io.muster.service.workflow.WorkflowParked;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.internal.Ending;
import io.muster.service.workflow.internal.Fault;
import io.muster.service.workflow.internal.WorkflowCatalog;
import io.muster.service.workflow.internal.WorkflowType;
import io.temporal.common.converter.EncodedValues;
import io.temporal.failure.ApplicationFailure;
import io.temporal.failure.CanceledFailure;
import io.temporal.workflow.CancellationScope;
import io.temporal.workflow.ContinueAsNewOptions;
import io.temporal.workflow.DynamicWorkflow;
import io.temporal.workflow.Promise;
import io.temporal.workflow.Workflow;
import io.temporal.workflow.unsafe.WorkflowUnsafe;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** One run of any workflow on Temporal. It finds the code by name, and turns its {@link Ending} into Temporal's. */
final class WorkflowRun implements DynamicWorkflow {
    /** Temporal terminates an execution whose argument exceeds 2 MiB. */
    private static final int START_BYTES_MAX = 1_900_000;

    private final Site site;

    /** The node that a run is replayed on. */
    record Site(WorkflowCatalog catalog, String node, ClassLoader application, Listener listener) {}

    /** Receives what a replay finds. By default it ignores everything. */
    interface Listener {
        default void parked(WorkflowParked event, @Nullable Throwable cause) {}

        default void argumentsChanged(String type, String key, String difference) {}
    }

    WorkflowRun(Site site) {
        this.site = site;
    }

    /** Returns the {@code type/key} of the run on this thread. */
    static String name() {
        byte[] whole = (byte[]) Workflow.getMemo(WorkflowIds.MEMO, byte[].class);
        return whole == null ? Workflow.getInfo().getWorkflowId() : new String(whole, StandardCharsets.UTF_8);
    }

    @Override
    public Object execute(EncodedValues arguments) {
        Thread.currentThread().setContextClassLoader(site.application());
        Stored.Start start = Stored.decode(Stored.Start.class, arguments.get(0, byte[].class));
        WorkflowType type = site.catalog().workflow(Workflow.getInfo().getWorkflowType());
        int version = start.origin().version();
        if (type == null || type.options().version() < version) {
            throw new Halt(
                    Halt.STALLED,
                    "a node that can run version " + version + " of this workflow; node '" + site.node() + "' "
                            + (type == null ? "lacks it" : "has an older one"));
        }
        Mailbox mailbox = new Mailbox(start);
        Workflow.registerListener(mailbox);
        Promise<String> cancellation = CancellationScope.current().getCancellationRequest();
        BooleanSupplier late = deadline(start.origin());
        TemporalSteps steps =
                new TemporalSteps(type, start, mailbox, () -> cancellation.isCompleted() || late.getAsBoolean(), site);
        AtomicReference<@Nullable Ending> ending = new AtomicReference<>();
        // The steps deliver the cancellation themselves, at the same places as the built-in engine.
        Workflow.newDetachedCancellationScope(() -> ending.set(run(type, start.input(), steps)))
                .run();
        return switch (Objects.requireNonNull(ending.get())) {
            case Ending.Closed end -> close(end, start, steps, cancellation.isCompleted());
            case Ending.Continued next ->
                continueAsNew(type, start.origin(), next.input(), steps, mailbox, late.getAsBoolean());
            case Ending.Parked parked -> throw new Halt(Halt.PARKED, parked.reason());
        };
    }

    /** Starts the timer of the deadline, unless that has passed. A run that has seen it pass hands on no deadline. */
    private static BooleanSupplier deadline(Stored.Origin origin) {
        long left = origin.given().deadline() - Workflow.currentTimeMillis();
        if (origin.given().deadline() == 0 || left <= 0) {
            return () -> origin.given().deadline() != 0;
        }
        List<Promise<Void>> timer = new ArrayList<>();
        Workflow.newDetachedCancellationScope(() -> timer.add(Workflow.newTimer(Duration.ofMillis(left))))
                .run();
        return timer.getFirst()::isCompleted;
    }

    /** A failed compensation is a recorded fact, so its run waits for a resumption instead of failing its task. */
    private Ending run(WorkflowType type, Bytes input, TemporalSteps steps) {
        while (true) {
            Ending ending = runOnce(type, input, steps);
            steps.check();
            if (!(ending instanceof Ending.Parked parked)) {
                return ending;
            }
            if (!WorkflowUnsafe.isReplaying()) {
                site.listener()
                        .parked(new WorkflowParked(type.name(), steps.run().key(), parked.reason()), parked.cause());
            }
            if (parked.retry() < 0) {
                return parked;
            }
            steps.awaitResumption(parked);
        }
    }

    /** Temporal logs and stores an error that fails a task, so one that quotes a sensitive value must not reach it. */
    private static Ending runOnce(WorkflowType type, Bytes input, TemporalSteps steps) {
        Set<String> seen = new HashSet<>();
        try {
            return type.run(steps, input, seen);
        } catch (Error e) {
            steps.check();
            List<String> secrets = List.copyOf(seen);
            if (!Secrets.isQuoted(e, secrets)) {
                throw e;
            }
            return new Ending.Parked("the code threw " + Fault.of(e).text(), e, -1).masking(secrets);
        }
    }

    private static byte[] close(Ending.Closed end, Stored.Start start, TemporalSteps steps, boolean cancelled) {
        steps.close(end);
        if (end.state() == WorkflowState.COMPLETED) {
            return Stored.encode(Stored.Outcome.of(end.result()).repeating(start.recorded()));
        }
        Fault fault = new Fault(end.state().name(), end.failure()).causedBy(end.fault());
        Object forParent = Stored.encode(Stored.Outcome.of(fault).repeating(start.recorded()));
        throw end.state() == WorkflowState.CANCELLED && cancelled
                ? new CanceledFailure(end.failure())
                : ApplicationFailure.newNonRetryableFailure(
                        end.failure(), end.state().name(), forParent);
    }

    private static Object continueAsNew(
            WorkflowType type, Stored.Origin origin, Bytes input, TemporalSteps steps, Mailbox mailbox, boolean late) {
        Stored.Given given = origin.given();
        long started = origin.started() == 0 ? steps.run().started().toEpochMilli() : origin.started();
        var next = new Stored.Origin(
                origin.runId(),
                origin.generation() + 1,
                type.options().version(),
                origin.inputHash(),
                started,
                new Stored.Given(
                                given.attributes(),
                                given.context(),
                                late ? 0 : given.deadline(),
                                given.firstSignalKey(),
                                given.first())
                        .stored());
        Stored.Told told = steps.told();
        byte[] start = Stored.encode(mailbox.passOn(
                next, input, steps.cancellationPending(), told, steps.run().secret()));
        Map<String, Object> memo = new TreeMap<>(Stored.memo(name(), next));
        if (told != null) {
            memo.put(Stored.TOLD, Stored.encode(told));
        }
        if (start.length > START_BYTES_MAX) {
            throw new Halt(
                    Halt.PARKED,
                    "the input and the unread signals have " + start.length + " bytes, and Temporal passes on "
                            + START_BYTES_MAX + "; receive the signals before continueAsNew");
        }
        Workflow.continueAsNew(ContinueAsNewOptions.newBuilder().setMemo(memo).build(), new Object[] {start});
        throw new IllegalStateException("continueAsNew has returned");
    }
}
