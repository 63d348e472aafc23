package io.muster.service.management;

import io.muster.Administration;
import io.muster.json.Json;
import io.muster.service.internal.operations.Operation;
import io.muster.service.topic.ChannelStatus;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Inspects and compacts the first node that answers, through the management API. Each call throws {@link
 * ManagementException} if it fails. This class is thread-safe.
 *
 * @see ManagementClient#nodeOperations
 */
public final class NodeOperations {
    private final Endpoints endpoints;

    NodeOperations(Endpoints endpoints) {
        this.endpoints = endpoints;
    }

    /** Calls {@link Administration#compact} for a group, or for all with null. Returns each group's first log index. */
    public Map<String, Long> compact(@Nullable String group) {
        return numbers(endpoints.value(Map.class, Operation.LOG_COMPACT.with(group)));
    }

    /** Calls {@link Administration#adoptState} for a group, or for the main group with null. */
    public void adoptState(@Nullable String group, String id) {
        endpoints.run(Operation.STATE_ADOPT.named("group", group, "id", id));
    }

    /** Calls {@link Administration#voidWrite} for a group, or for the main group with null. */
    public void voidWrite(@Nullable String group, long index) {
        endpoints.run(Operation.WRITE_VOID.named("group", group, "index", index));
    }

    /** Calls {@link Administration#log} for a group, or for the main group with null. */
    public Administration.LogPage log(@Nullable String group, long from, int limit) {
        Map<?, ?> page = endpoints.value(Map.class, Operation.LOG.with(group, from, limit));
        List<?> entries = Json.as(page.get("entries"), List.class);
        Map<Object, @Nullable Object> fields = new LinkedHashMap<>(page);
        fields.put(
                "entries",
                entries.stream()
                        .map(entry -> withJson((Map<?, ?>) entry, "content"))
                        .toList());
        return Json.as(fields, Administration.LogPage.class);
    }

    /** Calls {@link Administration#state} for a group, or for the main group with null. */
    public Administration.StateExcerpt state(@Nullable String group, String prefix, int limit) {
        Map<?, ?> excerpt = endpoints.value(Map.class, Operation.STATE.with(group, prefix, limit));
        return Json.as(withJson(excerpt, "state"), Administration.StateExcerpt.class);
    }

    private static Object withJson(Map<?, ?> object, String member) {
        Map<Object, @Nullable Object> fields = new LinkedHashMap<>(object);
        fields.put("json", Json.write(object.get(member)));
        return fields;
    }

    /** {@return the node's ends of the channels of transient topics} */
    public List<ChannelStatus> streams() {
        return endpoints.list(ChannelStatus.class, Operation.STREAMS.with());
    }

    /** {@return the node's metrics, sorted by name} */
    public Map<String, Long> metrics() {
        return numbers(endpoints.value(Map.class, Operation.METRICS.with()));
    }

    private static Map<String, Long> numbers(Map<?, ?> parsed) {
        Map<String, Long> numbers = new LinkedHashMap<>();
        parsed.forEach((name, value) -> numbers.put(String.valueOf(name), Long.valueOf(String.valueOf(value))));
        return numbers;
    }
}
