package io.muster.service.workflow.internal;

import io.muster.ServiceException;
import io.muster.codec.TypeCodec;
import io.muster.codec.view.JsonValues;
import io.muster.codes.ServiceCodes;
import io.muster.service.internal.Names;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowExecution;
import io.muster.service.workflow.WorkflowHandle;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Starts executions and sends them signals and requests, with values in JSON. It checks each value against a class of
 * the workflow's own code before it sends anything, so a caller never chooses a class to load.
 */
public final class JsonCalls {
    private static final int NAMES_SHOWN = 30;

    private final WorkflowCatalog catalog;
    private final WorkflowClient client;

    /**
     * A signal or a request.
     *
     * @param name its name
     * @param json its value
     * @param valueType the simple name of one of the classes that the code receives under that name, or empty
     * @param idempotencyKey its key, or null
     */
    public record Message(
            String name,
            String json,
            String valueType,
            @Nullable String idempotencyKey) {}

    /**
     * What a workflow takes.
     *
     * @param type its name
     * @param input the Java type of its input
     * @param signals the simple names of the classes of its signals and requests, by name
     */
    public record Signature(String type, String input, Map<String, List<String>> signals) {}

    JsonCalls(WorkflowCatalog catalog, WorkflowClient client) {
        this.catalog = catalog;
        this.client = client;
    }

    /** Describes the workflows whose code this node has. */
    public List<Signature> signatures() {
        return catalog.names().stream()
                .map(this::require)
                .map(type -> new Signature(type.name(), inputName(type), signalNames(type)))
                .toList();
    }

    private static String inputName(WorkflowType type) {
        return type.inputCodec().type().getTypeName().replaceAll("[\\w.$]*[.$]", "");
    }

    private static SortedMap<String, List<String>> signalNames(WorkflowType type) {
        SortedMap<String, List<String>> names = new TreeMap<>();
        type.signals()
                .all()
                .forEach((name, classes) -> names.put(
                        name, classes.stream().map(Class::getSimpleName).toList()));
        return names;
    }

    /** Starts an execution, with {@code signalWithStart} if there is a message. A {@code Void} input may be empty. */
    @SuppressWarnings("unchecked") // the codec of the class has decoded the input
    public WorkflowHandle<?> start(
            String type, String key, String input, StartOptions options, @Nullable Message message) {
        WorkflowType workflow = require(type);
        Object value = input(workflow, input);
        var code = (Class<? extends WorkflowCode<@Nullable Object, @Nullable Object>>) workflow.codeClass();
        return message == null
                ? client.<@Nullable Object>start(workflow, key, value, options)
                : client.signalWithStart(
                        code, key, value, message.name(), value(workflow, message), message.idempotencyKey(), options);
    }

    /** Decodes the input of a workflow or the argument of a job, or throws {@link ServiceException}. */
    public @Nullable Object input(WorkflowType workflow, String json) {
        String what = (workflow.job() ? "the argument of '" : "the input of workflow '") + workflow.name() + "' is no "
                + inputName(workflow);
        if (json.isEmpty() && !workflow.inputCodec().type().equals(Void.class)) {
            throw unfit(what + ": it is missing; give it as JSON");
        }
        try {
            return decode(workflow.inputCodec(), json.isEmpty() ? "null" : json);
        } catch (IllegalArgumentException e) {
            throw unfit(what + ": " + e.getMessage());
        }
    }

    /** Sends a signal. */
    public void signal(WorkflowExecution target, Message message) {
        target.signal(message.name(), value(require(target.type()), message), message.idempotencyKey());
    }

    /** Sends a request, and returns its answer as JSON in which sensitive fields are masked. */
    public String request(WorkflowExecution target, Message message, Duration limit)
            throws InterruptedException, TimeoutException {
        return client.requestAsJson(
                target, message.name(), value(require(target.type()), message), message.idempotencyKey(), limit);
    }

    private Object value(WorkflowType workflow, Message message) {
        String what = "the value of '" + message.name() + "'";
        List<Object> fitting = new ArrayList<>();
        List<String> problems = new ArrayList<>();
        for (Class<?> type : candidates(workflow, message)) {
            try {
                Object value = decode(catalog.payloads().codec(type, type.getSimpleName()), message.json());
                if (value == null) {
                    problems.add("no " + type.getSimpleName() + ": a signal cannot be null");
                } else {
                    fitting.add(value);
                }
            } catch (IllegalArgumentException e) {
                problems.add("no " + type.getSimpleName() + ": " + e.getMessage());
            }
        }
        if (fitting.isEmpty()) {
            throw unfit(what + " is " + String.join("; and ", problems));
        } else if (fitting.stream().distinct().count() > 1) {
            throw unfit(what + " fits several of " + signalNames(workflow).get(message.name())
                    + ": choose one with valueType");
        }
        return fitting.getFirst();
    }

    private static List<Class<?>> candidates(WorkflowType workflow, Message message) {
        List<Class<?>> classes = workflow.signals().all().getOrDefault(message.name(), List.of()).stream()
                .filter(type ->
                        message.valueType().isEmpty() || type.getSimpleName().equals(message.valueType()))
                .toList();
        if (classes.isEmpty()) {
            String known = signalNames(workflow).entrySet().stream()
                    .limit(NAMES_SHOWN)
                    .map(signal -> signal.getKey() + " (" + String.join(" or ", signal.getValue()) + ")")
                    .collect(Collectors.joining(", "));
            throw new ServiceException(
                    ServiceCodes.NO_SUCH_SIGNAL,
                    ServiceException.Reason.INVALID,
                    "this node knows no signal or request '" + Names.shown(message.name(), 60) + "'"
                            + (message.valueType().isEmpty() ? "" : " of type " + Names.shown(message.valueType(), 60))
                            + " of workflow '" + workflow.name() + "'. It knows " + (known.isEmpty() ? "none" : known)
                            + ". A name that the code computes is known only to the nodes that have run that code");
        }
        return classes;
    }

    private static @Nullable Object decode(TypeCodec<Object> codec, String json) {
        return codec.decode(JsonValues.fromJson(codec, json));
    }

    /** Returns a workflow or job by its stored name, or throws {@link ServiceException}. */
    public WorkflowType require(String type) {
        return Objects.requireNonNullElseGet(catalog.workflow(type), () -> {
            throw new ServiceException(
                    ServiceCodes.WORKFLOW_CODE_ABSENT,
                    ServiceException.Reason.NOT_FOUND,
                    "this node lacks the code of workflow '" + Names.shown(type, 100) + "', which checks the value: use"
                            + " one of " + catalog.names() + ", or ask another node");
        });
    }

    private static ServiceException unfit(String text) {
        return new ServiceException(ServiceCodes.JSON_MISMATCH, ServiceException.Reason.INVALID, text);
    }
}
