package io.muster.service.workflow.internal;

import io.muster.ServiceException;
import io.muster.codec.TypeCodec;
import io.muster.codec.view.JsonValues;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Names;
import io.muster.service.internal.UserFailures;
import io.muster.service.internal.Waits;
import io.muster.service.internal.WorkflowThread;
import io.muster.service.internal.builds.Unreadable;
import io.muster.service.workflow.CancelledException;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.Request;
import io.muster.service.workflow.Task;
import io.muster.service.workflow.TaskCancelledException;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The context of one replay. It encodes values and keeps the compensations; the engine's {@link Steps} do the rest. */
final class RunContext implements WorkflowContext {
    private static final int STATUS_MAX = 500;
    private static final Duration LONGEST = Duration.ofDays(36_500);

    private final WorkflowCatalog catalog;
    private final WorkflowType type;
    private final Steps steps;
    private final Steps.Run run;

    private final ArrayDeque<Compensation> compensations = new ArrayDeque<>();
    private final TreeMap<Integer, Task<?>> unjoined = new TreeMap<>();
    private final StepFailures failures = new StepFailures();
    /** The steps that lost an {@code any}, or that the code has cancelled. */
    private final Set<Integer> unwanted = new HashSet<>();

    private final CodeWatchdog.Watch watch;
    private final RunMessages messages;
    private final Set<String> secrets;
    private @Nullable RandomGenerator random;
    private Instant now;
    private boolean compensating;
    private @Nullable Bytes nextInput;
    /** The calls that the code inside {@link #start} has made, or null outside it. */
    private @Nullable List<Call> captured;

    private record Compensation(Action code, int number) {}

    private record Call(ActivityType activity, Bytes arguments) {}

    /** Unwinds the code after {@link #continueAsNew}. */
    static final class Continuation extends Error {
        private static final long serialVersionUID = 1L;

        private Continuation() {
            super("the workflow continues as new; do not catch this error", null, false, false);
        }
    }

    RunContext(WorkflowCatalog catalog, WorkflowType type, Steps steps, Set<String> secrets) {
        this.secrets = secrets;
        this.catalog = catalog;
        this.type = type;
        this.steps = steps;
        this.messages = new RunMessages(catalog.payloads(), steps, this::tell, secrets);
        this.run = steps.run();
        this.now = run.started();
        this.watch = catalog.monitor().watchdog().watch(type.name(), run.key());
    }

    /** Marks this thread as the one that runs the code. */
    void enter() {
        WorkflowThread.set(this);
        watch.start();
    }

    void leave() {
        watch.close();
        WorkflowThread.set(null);
    }

    @SuppressWarnings("ReferenceEquality") // contexts have identity
    private void checkCaller() {
        if (WorkflowThread.context() != this) {
            throw Refusals.misuse("the context of workflow '" + type.name() + "' was used outside its run method or on"
                    + " another thread: use start or child for parallel work");
        }
        if (captured != null) {
            throw Refusals.misuse("the code given to start used the context or a task: let it call one activity only");
        }
    }

    /** Calls the engine. Meanwhile this thread may use the services that are forbidden to workflow code. */
    private <T> T engine(Supplier<T> call) {
        checkCaller();
        WorkflowThread.set(null);
        watch.leaveCode();
        try {
            return call.get();
        } finally {
            watch.enterCode();
            WorkflowThread.set(this);
        }
    }

    /** Calls a decoder. If only a newer build can read the data, unwinds the run instead of failing the code. */
    <T extends @Nullable Object> T whole(Supplier<T> decoder) {
        try {
            return decoder.get();
        } catch (Unreadable newer) {
            throw engine(() -> steps.stall(newer));
        }
    }

    private void tell(Runnable call) {
        var _ = engine(() -> {
            call.run();
            return true;
        });
    }

    private Steps.Result await(Supplier<Steps.Result> wait) {
        Steps.Result result = engine(wait);
        if (result.time().isAfter(now)) {
            now = result.time();
        }
        if (result.outcome() == HistoryEntry.Outcome.CANCELLED) {
            throw result.withdrawn() ? new TaskCancelledException() : new CancelledException();
        }
        return result;
    }

    @Override
    public String key() {
        return run.key();
    }

    @Override
    public String runId() {
        return run.runId();
    }

    @Override
    public int version() {
        return run.version();
    }

    @Override
    public Instant now() {
        return now;
    }

    @Override
    public RandomGenerator random() {
        if (random == null) {
            random = RunRandom.of(run);
        }
        return random;
    }

    @Override
    public void status(String text) {
        checkCaller();
        steps.status(Names.shown(text, STATUS_MAX));
    }

    private static Duration bounded(Duration duration) {
        return Waits.max(Duration.ZERO, Waits.min(duration, LONGEST));
    }

    @Override
    public void sleep(Duration duration) {
        Duration time = bounded(duration);
        await(() -> steps.sleep(time));
    }

    @Override
    public Task<@Nullable Void> timer(Duration duration) {
        Duration time = bounded(duration);
        return new Step<@Nullable Void>(engine(() -> steps.timer(time)), _ -> null);
    }

    @Override
    public <T> Optional<T> receive(String name, Class<T> valueType, Duration limit) {
        return receiveRequest(name, valueType, limit).map(Request::value);
    }

    @Override
    public <T> T receive(String name, Class<T> valueType) {
        return receiveRequest(name, valueType).value();
    }

    @Override
    public <T> Optional<Request<T>> receiveRequest(String name, Class<T> valueType, Duration limit) {
        return take(name, valueType, bounded(limit));
    }

    @Override
    public <T> Request<T> receiveRequest(String name, Class<T> valueType) {
        return take(name, valueType, null).orElseThrow();
    }

    private <T> Optional<Request<T>> take(String name, Class<T> valueType, @Nullable Duration limit) {
        type.signals().see(Names.check("signal", name), valueType);
        Steps.Result result = whole(() -> await(
                () -> steps.signal(name, limit, value -> catalog.payloads().mismatch(valueType, value))));
        return result.outcome() == HistoryEntry.Outcome.OK
                ? Optional.of(whole(() -> messages.received(name, valueType, result.value())))
                : Optional.empty();
    }

    @Override
    public void publish(String name, Object value) {
        messages.publish(name, value);
    }

    @Override
    public boolean replaying() {
        return steps.replaying();
    }

    @Override
    public System.Logger logger() {
        return new ReplayAwareLogger(System.getLogger(type.codeClass().getName()), steps::replaying);
    }

    /**
     * Encodes the arguments of the next call with {@code strict}. If that fails, uses {@code lenient}, but only for a
     * call that the first version of Muster (command level 1) has already recorded in the journal.
     */
    Bytes encode(String name, Supplier<Bytes> strict, Supplier<Bytes> lenient) {
        try {
            return strict.get();
        } catch (ServiceException refused) {
            Bytes accepted = lenient.get();
            List<Call> inStart = captured;
            captured = null;
            try {
                if (engine(() -> steps.recordedByFirstVersion(name))) {
                    return accepted;
                }
            } finally {
                captured = inStart;
            }
            throw refused;
        }
    }

    /** Receives a call of an activity from its proxy or interceptor. */
    @Nullable
    Object call(ActivityType activity, Bytes arguments) {
        secrets.addAll(activity.secrets(arguments));
        Call call = new Call(activity, arguments);
        if (captured == null) {
            return this.<@Nullable Object>launch(call, true).join();
        }
        captured.add(call);
        return activity.placeholder();
    }

    private <T extends @Nullable Object> Task<T> launch(Call call, boolean awaited) {
        ActivityType activity = whole(call.activity()::checked);
        int slot = engine(() -> awaited
                ? steps.awaitedActivity(activity, call.arguments())
                : steps.activity(activity, call.arguments()));
        Task<T> task = new Step<>(slot, result -> {
            Fault fault = result.fault();
            if (result.outcome() == HistoryEntry.Outcome.OK || fault == null) {
                return resultOf("the recorded result of " + activity.name(), activity.resultCodec(), result);
            }
            throw unchecked(failures.ofActivity(activity, fault, result.attempts(), slot, compensating));
        });
        unjoined.put(slot, task);
        return task;
    }

    private @Nullable Object resultOf(String what, TypeCodec<Object> codec, Steps.Result result) {
        secrets.addAll(JsonValues.secrets(codec, result.value().array()));
        try {
            return this.<@Nullable Object>whole(() -> catalog.payloads().decodeWhole(what, codec, result.value()));
        } catch (ServiceException refusal) {
            // Throws if the value does not fit at all. Otherwise it loses elements, which must not pass for a failure.
            var _ = Payloads.decode(what, codec, result.value());
            throw engine(() -> steps.stall("a build that keeps all elements (" + refusal.getMessage() + ")"));
        }
    }

    /** Throws a checked exception through frames that cannot declare it. The activity's method does declare it. */
    @SuppressWarnings("unchecked")
    private static <E extends Exception> RuntimeException unchecked(Exception failure) throws E {
        throw (E) failure;
    }

    @Override
    public <T extends @Nullable Object> Task<T> start(Callable<T> call) {
        List<@Nullable Object> returned = new ArrayList<>();
        Call only = capture(() -> returned.add(call.call()));
        if (!Objects.equals(returned.getFirst(), only.activity().placeholder())) {
            throw Refusals.misuse("the code given to start changed the result of "
                    + only.activity().name() + ": return it unchanged, and use it after join");
        }
        return launch(only, false);
    }

    @Override
    public Task<@Nullable Void> start(Action call) {
        Task<@Nullable Object> task = launch(capture(call), false);
        return ((Step<?>) task).withoutResult();
    }

    private Call capture(Action code) {
        checkCaller();
        List<Call> calls = new ArrayList<>();
        captured = calls;
        try {
            code.run();
        } catch (Exception e) {
            throw new IllegalStateException(
                    "the code given to start threw " + UserFailures.describe(e)
                            + ": let it call one activity, and use the result after join",
                    e);
        } finally {
            captured = null;
        }
        if (calls.size() != 1) {
            throw Refusals.misuse("the code given to start called " + calls.size()
                    + " activities: let it call exactly one, or use a child workflow");
        }
        return calls.getFirst();
    }

    @Override
    public <I extends @Nullable Object, O extends @Nullable Object> Task<O> child(
            Class<? extends WorkflowCode<I, O>> childClass, I input) {
        if (catalog.mayArrive(childClass)) {
            throw engine(() -> steps.stall("the registration of " + childClass.getName() + " as a workflow"));
        }
        WorkflowType child = whole(catalog.require(childClass)::checked);
        Bytes encoded = encode(child.name(), () -> child.encodeInput(input), () -> child.encodeRecordedInput(input));
        secrets.addAll(JsonValues.secrets(child.inputCodec(), encoded.array()));
        int slot = engine(() -> steps.child(child, encoded));
        return new Step<>(slot, result -> {
            Fault fault = result.fault();
            if (fault != null) {
                throw failures.ofChild(child, fault, slot);
            }
            return resultOf("the result of workflow '" + child.name() + "'", child.resultCodec(), result);
        });
    }

    @Override
    public <T extends Task<?>> T any(List<T> tasks) {
        List<Integer> slots = tasks.stream()
                .map(task -> task instanceof Step<?> step && step.owner().equals(this) ? step.slot : -1)
                .toList();
        if (slots.isEmpty() || slots.contains(-1)) {
            throw Refusals.misuse("any needs at least one task, and only tasks of this run");
        }
        Steps.Result first = await(() -> steps.any(slots));
        int winner = Payloads.slots(first.value())[0];
        slots.stream().filter(slot -> slot != winner).forEach(unwanted::add);
        return tasks.get(slots.indexOf(winner));
    }

    @Override
    public void compensate(Action undo) {
        checkCaller();
        compensations.push(new Compensation(Objects.requireNonNull(undo, "undo"), steps.compensation(false)));
    }

    @Override
    public void compensateNext(Action undo) {
        checkCaller();
        compensations.push(new Compensation(Objects.requireNonNull(undo, "undo"), steps.compensation(true)));
    }

    @Override
    @SuppressWarnings("TypeParameterUnusedInFormals") // it never returns
    public <T extends @Nullable Object> T continueAsNew(@Nullable Object input) {
        checkCaller();
        if (compensating) {
            throw Refusals.misuse("a compensation called continueAsNew: catch the failure in the run method instead");
        }
        nextInput = whole(() -> type.encodeInput(input));
        throw new Continuation();
    }

    @Nullable
    Bytes nextInput() {
        return nextInput;
    }

    void returned() {
        tell(steps::returned);
    }

    /** Returns the failure text if the execution was cancelled while parked, and must compensate now. */
    @Nullable
    String cancelInsteadOfParking() {
        captured = null;
        String cancelled = engine(() -> Optional.ofNullable(steps.cancelInsteadOfParking()))
                .orElse(null);
        if (cancelled != null) {
            unjoined.clear();
        }
        return cancelled;
    }

    /** Waits for the activities that the code did not join, and returns whether a cancellation ended one. */
    boolean awaitActivities() {
        withdraw(unjoined.keySet().stream().filter(unwanted::contains).toList());
        while (!unjoined.isEmpty()) {
            int slot = unjoined.pollFirstEntry().getKey();
            Steps.Result result = engine(() -> steps.join(slot));
            if (result.outcome() == HistoryEntry.Outcome.CANCELLED && !result.withdrawn() && !compensating) {
                return true;
            }
        }
        return false;
    }

    private void withdraw(Collection<Integer> slots) {
        slots.forEach(slot -> tell(() -> steps.withdraw(slot)));
    }

    /** Waits for the activities that a compensation did not join, and then throws the first failure among them. */
    void joinActivities() {
        List<Task<?>> started = unjoined.entrySet().stream()
                .filter(task -> !unwanted.contains(task.getKey()))
                .<Task<?>>map(Map.Entry::getValue)
                .toList();
        awaitActivities();
        started.forEach(Task::join);
    }

    /** Starts the compensation phase. Open activities are not retried, as a new attempt would need undoing too. */
    void beginCompensation() {
        compensating = true;
        tell(steps::shield);
        unwanted.addAll(unjoined.keySet());
    }

    @Nullable
    Action nextCompensation() {
        Compensation next = compensations.poll();
        if (next == null) {
            return null;
        }
        steps.undoing(next.number());
        return next.code();
    }

    StepFailures failures() {
        return failures;
    }

    /** Tells the engine which step, if any, has caused an exception of the code. */
    void threw(Exception thrown) {
        steps.threw(failures.stepAmongCauses(thrown));
    }

    private final class Step<T extends @Nullable Object> implements Task<T> {
        private final int slot;
        private final Function<Steps.Result, @Nullable Object> decoder;

        Step(int slot, Function<Steps.Result, @Nullable Object> decoder) {
            this.slot = slot;
            this.decoder = decoder;
        }

        RunContext owner() {
            return RunContext.this;
        }

        Step<@Nullable Void> withoutResult() {
            return new Step<@Nullable Void>(slot, result -> {
                var _ = decoder.apply(result);
                return null;
            });
        }

        @Override
        public void cancel() {
            unwanted.add(slot);
            withdraw(List.of(slot));
        }

        @Override
        @SuppressWarnings({"unchecked", "NullAway"}) // decoded by the codec of T, which decides about null
        public T join() {
            return (T) decoder.apply(await(() -> {
                Steps.Result result = steps.join(slot);
                unjoined.remove(slot);
                return result;
            }));
        }
    }
}
