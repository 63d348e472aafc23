package io.muster.service.workflow.internal;

import io.muster.CallInterruptedException;
import io.muster.ServiceException;
import io.muster.codec.ArgumentsCodec;
import io.muster.codec.TypeCodec;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.type.TypeVariables;
import io.muster.codec.view.JsonValues;
import io.muster.duty.ExponentialBackoff;
import io.muster.platform.DeferredTypes;
import io.muster.scope.AcceptedWork;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.InternalCallers;
import io.muster.service.internal.Waits;
import io.muster.service.internal.WorkflowThread;
import io.muster.service.internal.builds.Builds;
import io.muster.service.internal.builds.StoredPlace;
import io.muster.service.internal.builds.Unreadable;
import io.muster.service.internal.sql.Transactions;
import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.Backoff;
import io.muster.service.workflow.UncheckedArguments;
import io.muster.service.workflow.WorkflowFailure;
import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A registered activity: its options, its codecs and its code. This class is thread-safe. */
public final class ActivityType implements RecordedArguments.Callee {

    private static final int CAUSES_MAX = 20;

    private final String name;
    private final String argumentsLabel;
    private final Payloads payloads;
    private final StoredPlace place;
    private final String resultLabel;
    private final ActivityOptions options;
    private final ArgumentsCodec arguments;
    private final TypeCodec<Object> result;
    private final @Nullable Object placeholder;
    private final Body body;
    private final ActivityExceptions exceptions;
    private final boolean checksArguments;
    private final boolean transactional;

    /** The application's code. */
    public interface Body {
        /** Calls the method, and throws what it throws. */
        @Nullable
        Object call(@Nullable Object[] arguments) throws Exception;

        /** Returns whether the next call goes to a test double that runs without a database. It may block. */
        default boolean skipsDatabase() {
            return false;
        }
    }

    ActivityType(
            String name,
            ActivityOptions options,
            Class<?> bean,
            Method method,
            Payloads payloads,
            Body body,
            boolean job) {
        TypeVariables variables = new TypeVariables(bean);
        Type resultType = variables.resolve(method.getGenericReturnType());
        Class<?> returned = TypeVariables.erasure(resultType);
        if (DeferredTypes.isDeferred(returned)) {
            throw new IllegalArgumentException(name
                    + " returns a future. Return the result itself, and use WorkflowContext.start for parallel work");
        }
        this.name = name;
        this.options = options;
        this.arguments = payloads.arguments(method, variables, name);
        this.argumentsLabel = "the arguments of " + name;
        this.resultLabel = "the result of " + name;
        this.result = payloads.codec(resultType, resultLabel);
        this.payloads = payloads;
        this.place = StoredPlace.of(
                "activity '" + name + "'", Map.of("an argument", arguments.codecs(), "the result", List.of(result)));
        payloads.declare(place);
        this.placeholder =
                returned.isPrimitive() && returned != void.class ? Array.get(Array.newInstance(returned, 1), 0) : null;
        this.body = body;
        this.exceptions = new ActivityExceptions(payloads, bean, method);
        this.checksArguments = !job && !method.isAnnotationPresent(UncheckedArguments.class);
        this.transactional = Transactions.declaredOn(bean, method);
    }

    /** Returns whether the method has {@code @Transactional}. */
    public boolean transactional() {
        return transactional;
    }

    /** Returns whether the next attempt is an SQL step. Ask once for each attempt, on a thread that may block. */
    public boolean runsAsSqlStep() {
        return options.sql() && !body.skipsDatabase();
    }

    /** Returns the stored name. */
    public String name() {
        return name;
    }

    /** Returns the options. */
    public ActivityOptions options() {
        return options;
    }

    /** Returns whether the journal records the arguments, and a replay must repeat them. */
    public boolean checksArguments() {
        return checksArguments;
    }

    @Override
    public Bytes withFormerJson(Bytes encoded) {
        return Bytes.of(arguments.withFormerJson(encoded.array()));
    }

    @Override
    public String print(Bytes encoded) {
        if (!arguments.sensitiveFields().isEmpty()) {
            return JsonValues.toJson(arguments, encoded.array(), Set.of());
        }
        String list = Arrays.deepToString(arguments.decode(encoded.array()));
        return "(" + list.substring(1, list.length() - 1) + ")";
    }

    /** Returns the stored form of an exception that an attempt has thrown, with all details. */
    public Fault fault(Throwable thrown) {
        return exceptions.store(thrown);
    }

    /** Returns the sensitive values in the encoded arguments, so that they can be masked in exception messages. */
    public List<String> secrets(Bytes encoded) {
        return JsonValues.secrets(arguments, encoded.array());
    }

    ArgumentsCodec argumentsCodec() {
        return arguments;
    }

    TypeCodec<Object> resultCodec() {
        return result;
    }

    /** Returns the timeout of the next attempt, given the time that earlier attempts and delays have taken. */
    public Duration timeout(Duration elapsed) {
        Duration total = options.limits().totalTimeout();
        return total.isZero()
                ? options.timeout()
                : Waits.min(options.timeout(), Waits.max(total.minus(elapsed), Duration.ofMillis(1)));
    }

    /** Returns the failure of an attempt that has exceeded its timeout, and whose code has then thrown, if at all. */
    public TimeoutException timedOut(Duration limit, @Nullable Throwable thrown) {
        // A call that the code has made after the interrupt, such as a last notice, must not fail in silence.
        String call = thrown instanceof CallInterruptedException failed
                ? ", and its interrupt has ended a call to Muster: " + failed.getMessage()
                : "";
        TimeoutException late = new TimeoutException("the attempt did not finish within " + limit + call);
        // The stack trace would show only the engine's frames.
        late.setStackTrace(new StackTraceElement[0]);
        return late;
    }

    ActivityExceptions exceptions() {
        return exceptions;
    }

    /** Returns whether the calling thread runs workflow code, and must therefore use {@link #call}. */
    public static boolean journaled() {
        return WorkflowThread.context() != null;
    }

    /** Calls this activity as a step of the workflow that this thread runs. */
    public @Nullable Object call(@Nullable Object[] values) {
        RunContext context = (RunContext) Objects.requireNonNull(WorkflowThread.context());

        Supplier<Bytes> strict = () -> Payloads.encode(argumentsLabel, () -> arguments.encode(values));
        Supplier<Bytes> lenient = () -> Payloads.encode(argumentsLabel, () -> arguments.encodeInAnyOrder(values));
        return context.call(this, checksArguments ? context.encode(name, strict, lenient) : strict.get());
    }

    /** Returns this activity, or throws {@link Unreadable} if this node would misread its arguments or results. */
    ActivityType checked() {
        payloads.beforeWrite(place);
        return this;
    }

    /** Runs one attempt on this thread, and returns the encoded result. */
    public Bytes attempt(Bytes encoded, Attempt context) throws Exception {
        Attempt.Environment environment = context.environment();
        Callable<@Nullable Object> code =
                () -> InternalCallers.<@Nullable Object>run(() -> body.call(arguments.decode(encoded.array())));
        ScopedValue.CallableOp<@Nullable Object, Exception> inContexts =
                () -> environment.catalog().contexts().<@Nullable Object>run(environment.context(), code);
        Object value = CurrentActivity.of(context)
                .<@Nullable Object, Exception>call(() ->
                        AcceptedWork.run(null, () -> environment.overload().cover(inContexts)));
        try {
            return Payloads.encode(resultLabel, () -> result.encodeStored(value));
        } catch (ServiceException e) {
            // Fails the step without a retry, which would repeat the effect and fail in the same way.
            throw new WorkflowFailure(String.valueOf(e.getMessage()), e);
        }
    }

    /**
     * Returns the delay before the next attempt, or empty if none follows.
     *
     * @param used the attempts since the start or the resumption of the step
     * @param elapsed the time since the first of them began
     * @param stepKey seeds the jitter, which is therefore the same on every node
     */
    public Optional<Duration> retryAfter(int used, Duration elapsed, String stepKey, Throwable failure) {
        if (used > options.retries() || isFinal(StackTraces.unwrap(failure))) {
            return Optional.empty();
        }
        ActivityOptions.Limits limits = options.limits();
        Duration first = options.delay();
        Duration delay = options.backoff() == Backoff.CONSTANT
                ? first
                : ExponentialBackoff.doubling(first, Waits.max(first, limits.maxDelay()))
                        .after(used);
        double share = limits.jitter() * new SplittableRandom(31L * stepKey.hashCode() + used).nextDouble();
        delay = delay.minusMillis((long) (delay.toMillis() * share));
        boolean inTime = limits.totalTimeout().isZero() || elapsed.plus(delay).compareTo(limits.totalTimeout()) < 0;
        return inTime ? Optional.of(delay) : Optional.empty();
    }

    private boolean isFinal(Throwable failure) {
        return failure instanceof WorkflowFailure
                || Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                        .limit(CAUSES_MAX)
                        .anyMatch(cause ->
                                options.limits().noRetryOn().stream().anyMatch(type -> type.isInstance(cause)));
    }

    /** Returns the dummy result that a call of this activity yields inside {@code WorkflowContext.start}. */
    @Nullable
    Object placeholder() {
        return placeholder;
    }

    /** Throws {@link Unreadable} if this node would misread the arguments, or lose a part of them. */
    public void requireWhole(Builds builds, Bytes encoded) {
        builds.beforeWrite(place);
        try {
            var _ = builds.read(() -> arguments.decode(encoded.array()));
        } catch (MalformedValueException notNewer) {
            // Ignored: the attempt decodes the arguments again, and reports the failure.
        }
    }

    /** Returns whether the application has set the timeout, even if to the default's value. */
    @SuppressWarnings("ReferenceEquality") // ActivityOptions is a released record, so it cannot gain a flag
    public boolean declaresTimeout() {
        return options.timeout() != ActivityOptions.DEFAULT.timeout();
    }
}
