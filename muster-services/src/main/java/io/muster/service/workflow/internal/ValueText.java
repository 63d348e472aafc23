package io.muster.service.workflow.internal;

import io.muster.codec.TypeCodec;
import io.muster.codec.view.JsonValues;
import io.muster.codec.view.UntypedJson;
import io.muster.json.Json;
import io.muster.service.internal.Bytes;
import io.muster.service.workflow.WorkflowDetails;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Instant;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Shows stored values as JSON, with their sensitive fields masked. It uses the application's types where this node has
 * them, and the field names in the bytes otherwise. An absent value is the empty string.
 */
public final class ValueText {
    private static final String MASKED = Json.write("***");

    private final WorkflowCatalog catalog;
    private final Set<String> sensitive;

    /** Creates a formatter. It masks this node's sensitive fields, and those that other nodes have {@code recorded}. */
    public ValueText(WorkflowCatalog catalog, Collection<String> recorded) {
        this.catalog = catalog;
        this.sensitive = new HashSet<>(recorded);
        sensitive.addAll(catalog.payloads().sensitiveFields());
    }

    private static String firstOf(@Nullable Bytes bytes, Supplier<@Nullable String> typed, Supplier<String> untyped) {
        if (bytes == null || bytes.size() == 0) {
            return "";
        }
        try {
            String json = typed.get();
            return json != null ? json : untyped.get();
        } catch (RuntimeException typeHasChanged) {
            return untyped.get();
        }
    }

    private String show(@Nullable TypeCodec<?> codec, @Nullable Bytes bytes) {
        return bytes == null
                ? ""
                : firstOf(
                        bytes,
                        () -> codec == null ? null : JsonValues.toJson(codec, bytes.array(), sensitive),
                        () -> UntypedJson.of(bytes.array(), sensitive));
    }

    /** Shows the input of a workflow. */
    public String input(String workflow, @Nullable Bytes bytes) {
        // The input of a job is the argument of the activity that has the same name.
        if (workflow.startsWith(WorkflowType.JOB_PREFIX) && UntypedJson.masksOnlyArgument(workflow, sensitive)) {
            return firstOf(bytes, () -> MASKED, () -> MASKED);
        }
        WorkflowType type = catalog.workflow(workflow);
        return show(type == null ? null : type.inputCodec(), bytes);
    }

    /** Shows the result of a workflow. */
    public String result(String workflow, Bytes bytes) {
        WorkflowType type = catalog.workflow(workflow);
        return show(type == null ? null : type.resultCodec(), bytes);
    }

    /** Shows the arguments of an activity. */
    public String arguments(String activity, @Nullable Bytes bytes) {
        ActivityType type = catalog.activity(activity);
        return bytes == null
                ? ""
                : firstOf(
                        bytes,
                        () -> type == null ? null : JsonValues.toJson(type.argumentsCodec(), bytes.array(), sensitive),
                        () -> UntypedJson.ofArguments(activity, bytes.array(), sensitive));
    }

    /** Shows the result of an activity. */
    public String activityResult(String activity, Bytes bytes) {
        ActivityType type = catalog.activity(activity);
        return show(type == null ? null : type.resultCodec(), bytes);
    }

    /** Shows a {@link Payloads.Signal}. */
    public String typed(@Nullable Bytes envelope) {
        if (envelope == null || envelope.size() == 0) {
            return "";
        }
        Payloads.Signal signal = Payloads.Signal.of(envelope);
        return show(catalog.payloads().knownCodec(signal.type()), signal.value());
    }

    /** Shows the answer to a request, or its refusal. */
    public String answer(WorkflowEngine.@Nullable Answer answer) {
        return answer == null
                ? ""
                : answer.refusal() != null ? Json.write("refused: " + answer.refusal()) : typed(answer.value());
    }

    /** Describes an unread signal. */
    public WorkflowDetails.Signal signal(String name, Bytes envelope) {
        Payloads.Signal signal = Payloads.Signal.of(envelope);
        return new WorkflowDetails.Signal(name, signal.type(), typed(envelope), signal.request() != null);
    }

    /** Describes a failed attempt. */
    public static WorkflowDetails.Failure failure(int attempt, Instant time, String node, Fault fault) {
        Fault root = fault;
        while (root.cause() != null) {
            root = root.cause();
        }
        return new WorkflowDetails.Failure(attempt, time, node, fault.text(), root.text(), stackTrace(fault));
    }

    /** Returns a stored exception as Java prints it, or the empty string if no frames are kept. */
    public static String stackTrace(@Nullable Fault fault) {
        Throwable recorded = fault == null ? null : fault.recorded();
        if (recorded == null) {
            return fault == null || fault.cause() == null ? "" : stackTrace(fault.cause());
        }
        StringWriter text = new StringWriter();
        recorded.printStackTrace(new PrintWriter(text));
        return text.toString();
    }
}
