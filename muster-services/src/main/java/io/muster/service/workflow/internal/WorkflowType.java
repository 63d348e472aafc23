package io.muster.service.workflow.internal;

import io.muster.ServiceException;
import io.muster.bytecode.CodeFingerprint;
import io.muster.codec.TypeCodec;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.type.TypeVariables;
import io.muster.codec.view.JsonValues;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.LogClock;
import io.muster.service.internal.WriteScope;
import io.muster.service.internal.builds.StoredPlace;
import io.muster.service.internal.builds.Unreadable;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowOptions;
import java.lang.reflect.Type;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A registered workflow: its options, its codecs and its code. This class is thread-safe. */
public final class WorkflowType implements RecordedArguments.Callee {
    /** The prefix of the workflow name of every job. */
    public static final String JOB_PREFIX = "job:";

    private final WorkflowCatalog catalog;
    private final WorkflowOptions options;
    private final TypeCodec<Object> input;
    private final TypeCodec<Object> result;
    private final StoredPlace place;
    private final String inputLabel;
    private final String resultLabel;
    private final Instances instances;
    private final Class<?> type;
    private final KnownSignals signals;
    private final boolean job;
    private final long keyWindow;
    private final Set<Class<?>> collaborators = ConcurrentHashMap.newKeySet();
    private volatile @Nullable Long fingerprint;

    /** Provides the application's code for one replay. */
    public interface Instances {
        /** Passes an instance to a replay, and keeps it alive until the replay returns. */
        Ending with(Function<WorkflowCode<?, ?>, Ending> replay) throws Exception;
    }

    /** Creates a workflow type. {@code argument} is the type of a job's argument, or null for a workflow. */
    WorkflowType(
            WorkflowCatalog catalog,
            Class<?> type,
            WorkflowOptions options,
            @Nullable Duration keyWindow,
            Instances instances,
            @Nullable Type argument) {
        if (keyWindow != null
                && (keyWindow.compareTo(Duration.ofSeconds(1)) < 0
                        || keyWindow.compareTo(Duration.ofDays(36_500)) > 0)) {
            throw new IllegalArgumentException("keyWindow is " + keyWindow + ": use 1 second to 100 years");
        }
        this.keyWindow = keyWindow == null ? 0 : keyWindow.toMillis();
        Type[] types = argument != null
                ? new Type[] {argument, Void.class}
                : new TypeVariables(type).resolve(WorkflowCode.class.getTypeParameters());
        if (Arrays.equals(types, WorkflowCode.class.getTypeParameters())) {
            throw new IllegalArgumentException(type.getSimpleName()
                    + " does not name its input and result types. Implement WorkflowCode<I, O>, with Void for none");
        }
        String where = argument != null ? options.name() : type.getSimpleName() + ".run";
        this.catalog = catalog;
        this.options = options;
        this.input = catalog.payloads().codec(types[0], "the input of " + where);
        this.result = catalog.payloads().codec(types[1], "the result of " + where);
        this.place = StoredPlace.of(
                "workflow '" + options.name() + "'",
                Map.of("the input", List.of(input), "the result", List.of(result)));
        catalog.waiting().builds().declare(place);
        this.inputLabel = "the input of workflow '" + options.name() + "'";
        this.resultLabel = "the result of workflow '" + options.name() + "'";
        this.instances = instances;
        this.type = type;
        this.signals = new KnownSignals(type);
        this.job = argument != null;
        // A job needs no fingerprint: its workflow code is Muster's own, and is never compared.
        this.fingerprint = job ? 0L : null;
    }

    /** Returns whether this is a job: a built-in workflow whose only step calls the job's method. */
    public boolean job() {
        return job;
    }

    Instant now() {
        return LogClock.timeOfDay(catalog.monitor().host());
    }

    /** Returns the milliseconds for which the key of a closed execution stays taken, or 0 for the retention. */
    public long keyWindow() {
        return keyWindow;
    }

    /** Returns the stored name. */
    public String name() {
        return options.name();
    }

    /** Returns the options. */
    public WorkflowOptions options() {
        return options;
    }

    /** Returns a number that changes with the version, and with any class that the code can reach. */
    public long fingerprint() {
        Long known = fingerprint;
        return known != null ? known : computeFingerprint();
    }

    private synchronized long computeFingerprint() {
        Long known = fingerprint;
        if (known == null) {
            addCollaborators(catalog.implementations());
            known = 31 * CodeFingerprint.of(type, collaborators) + options.version();
            fingerprint = known;
        }
        return known;
    }

    void addCollaborators(Collection<Class<?>> classes) {
        collaborators.addAll(classes);
    }

    @Override
    public Bytes withFormerJson(Bytes encoded) {
        return Bytes.of(input.withFormerJson(encoded.array()));
    }

    @Override
    public String print(Bytes encoded) {
        return "("
                + (input.sensitiveFields().isEmpty()
                        ? input(encoded)
                        : JsonValues.toJson(input, encoded.array(), Set.of()))
                + ")";
    }

    /** Returns the class of the workflow. */
    public Class<?> codeClass() {
        return type;
    }

    /** Returns the codec of the input. */
    public TypeCodec<Object> inputCodec() {
        return input;
    }

    KnownSignals signals() {
        return signals;
    }

    TypeCodec<Object> resultCodec() {
        return result;
    }

    /** Returns whether two encoded inputs decode to equal values of the current input class. */
    public boolean sameInput(Bytes one, Bytes other) {
        try {
            return input.digest(input.decode(one.array())) == input.digest(input.decode(other.array()));
        } catch (MalformedValueException e) {
            return false;
        }
    }

    /**
     * Runs the code and any compensations on this thread. An {@link Error} of the engine or the code passes through.
     *
     * @param secrets receives the sensitive values that the code gets or passes on, which such an error may quote
     */
    public Ending run(Steps steps, Bytes encodedInput, Set<String> secrets) {
        secrets.addAll(JsonValues.secrets(input, encodedInput.array()));
        try {
            Ending ending = catalog.contexts()
                    .run(
                            steps.context(),
                            () -> instances.with(code -> new Replay(this, new RunContext(catalog, this, steps, secrets))
                                    .run(code, encodedInput)));
            return ending.masking(List.copyOf(secrets));
        } catch (Exception e) {
            return new Ending.Parked(
                            "the workflow's instance failed: " + Fault.of(e).text(), e, -1)
                    .masking(List.copyOf(secrets));
        }
    }

    /** Returns this workflow, or throws {@link Unreadable} if this node would misread its inputs or results. */
    public WorkflowType checked() {
        catalog.payloads().beforeWrite(place);
        return this;
    }

    Bytes encodeInput(@Nullable Object value) {
        // The check asks other nodes, so for a write the relay makes it.
        if (WriteScope.current() == null) {
            catalog.payloads().beforeWrite(place);
        }
        return Payloads.encode(inputLabel, () -> input.encodeStored(value));
    }

    Bytes encodeRecordedInput(@Nullable Object value) {
        return Payloads.encode(inputLabel, () -> input.encodeInAnyOrder(value));
    }

    @Nullable
    Object input(Bytes bytes) {
        return Payloads.decode(inputLabel, input, bytes);
    }

    /** Decodes the input for a replay. Throws {@link Unreadable} if this node would misread it or lose a part of it. */
    @Nullable
    Object wholeInput(Bytes bytes) {
        // Checks for writing too, because the code must not begin if it could not write its result.
        catalog.payloads().beforeWrite(place);
        return catalog.payloads().decodeWhole(inputLabel, input, bytes);
    }

    /** Returns why this code cannot decode an input; empty if it can, or if a newer build may have written it. */
    public Optional<String> misfit(Bytes encodedInput) {
        try {
            var _ = wholeInput(encodedInput);
            return Optional.empty();
        } catch (Unreadable newer) {
            return Optional.empty();
        } catch (ServiceException e) {
            return Optional.of(e.getMessage());
        }
    }

    Bytes encodeResult(@Nullable Object value) {
        return Payloads.encode(resultLabel, () -> result.encodeStored(value));
    }

    @Nullable
    Object result(Bytes bytes) {
        catalog.payloads().beforeRead(place);
        return Payloads.decode(resultLabel, result, bytes);
    }
}
