package io.muster.service.management.internal;

import io.muster.MusterConfig;
import io.muster.json.Json;
import io.muster.platform.MomentText;
import io.muster.platform.TextFiles;
import io.muster.service.internal.Names;
import io.muster.service.internal.operations.Declaration;
import io.muster.service.workflow.StartOptions;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The checked parameters of a request, from its query and from a JSON object in its body. */
final class Arguments {
    private static final int BODY_MAX = 16 << 10;
    private static final int VALUES_MAX = 2 << 20;
    private static final Duration TIMEOUT_MAX = Duration.ofHours(1);

    /** The parameters that hold JSON. They are kept out of the audit trail, which the monitor role can read. */
    private static final Set<String> JSON = Set.of("input", "value", "lines", "targets");

    private static final String ATTRIBUTE = "attribute";

    private final Map<String, String> documents = new TreeMap<>();
    final Map<String, String> attributes = new TreeMap<>();
    final Map<String, String> values = new TreeMap<>();

    /** What a route adds to the audit log, but not to the event that the monitor role can read. */
    final Map<String, Object> details = new TreeMap<>();

    /** What a route that fails halfway has done. It is added to the body of the error. */
    final Map<String, Object> partial = new TreeMap<>();

    final ApiRequest request;
    final Access.Caller caller;
    final Disclosure disclosure;

    /** Where a list continues whose page is short although more may follow; otherwise empty. */
    String continuation = "";

    Arguments(ApiRequest request, Access.Caller caller) {
        this.request = request;
        this.caller = caller;
        this.disclosure = Disclosure.to(caller);
    }

    void read(Declaration route) {
        for (String pair : request.query().split("&", -1)) {
            if (!pair.isEmpty()) {
                String[] parts = pair.split("=", 2);
                put(route, unescape(parts[0]), parts.length == 1 ? "" : unescape(parts[1]));
            }
        }
        body(JSON.stream().anyMatch(route::takes) ? VALUES_MAX : BODY_MAX)
                .forEach((name, value) -> putMember(route, String.valueOf(name), value));
        for (String name : route.required()) {
            if (text(name).isEmpty() && json(name).isEmpty()) {
                throw new Rejection(400, "the parameter '" + name + "' is missing: give it a value");
            }
        }
    }

    private static String unescape(String escaped) {
        // The decoder writes U+FFFD for invalid bytes, so that character counts only where the caller has escaped it.
        if (URLDecoder.decode(escaped.replaceAll("(?i)%EF%BF%BD", "?"), StandardCharsets.UTF_8)
                        .indexOf(0xFFFD)
                >= 0) {
            throw new Rejection(
                    400, "'" + Names.shown(escaped, 40) + "' has an unknown encoding: escape the query as UTF-8");
        }
        return URLDecoder.decode(escaped, StandardCharsets.UTF_8);
    }

    private void putMember(Declaration route, String name, @Nullable Object value) {
        if (JSON.contains(name)) {
            put(route, name, Json.write(value));
        } else if (name.equals(ATTRIBUTE) && value instanceof Map<?, ?> pairs) {
            pairs.forEach((attribute, text) -> put(route, name, attribute + "=" + scalar(name, text)));
        } else if (name.equals(ATTRIBUTE) && value instanceof List<?> pairs) {
            pairs.forEach(pair -> put(route, name, scalar(name, pair)));
        } else {
            put(route, name, scalar(name, value));
        }
    }

    private static String scalar(String name, @Nullable Object value) {
        if (value instanceof Map || value instanceof List) {
            throw new Rejection(400, "'" + Names.shown(name, 40) + "' must be a string, number or boolean");
        }
        return Objects.toString(value, "");
    }

    private Map<?, ?> body(int max) {
        try {
            byte[] bytes = request.body().readNBytes(max + 1);
            if (bytes.length > max) {
                throw new Rejection(413, "the body has more than " + max + " bytes");
            }
            String text = TextFiles.decode(bytes).strip();
            if (!text.isEmpty() && !text.startsWith("{")) {
                throw new Rejection(400, "the body is no JSON object: send one, or put the parameters in the query");
            }
            return text.isEmpty() ? Map.of() : Json.as(Json.parseExactly(text), Map.class);
        } catch (IOException e) {
            throw new Rejection(400, "cannot read the body: " + e.getMessage());
        }
    }

    private void put(Declaration route, String name, String value) {
        if (!route.takes(name)) {
            throw new Rejection(
                    400,
                    "'" + Names.shown(name, 40) + "' is no parameter of this route: use "
                            + String.join(", ", route.parameters()).replace("!", ""));
        }
        if (name.equals(ATTRIBUTE)) {
            putAttribute(value);
        } else if ((JSON.contains(name) ? documents : values).put(name, value) != null) {
            throw new Rejection(400, "the parameter '" + name + "' is given twice");
        }
    }

    private void putAttribute(String pair) {
        String[] parts = pair.split("=", 2);
        if (parts.length < 2) {
            throw new Rejection(400, "'" + Names.shown(pair, 40) + "' is no attribute: use name=value");
        } else if (attributes.put(parts[0], parts[1]) != null) {
            throw new Rejection(400, "the attribute '" + Names.shown(parts[0], 40) + "' is given twice");
        }
        values.merge(ATTRIBUTE, Names.shown(pair, 320), (earlier, next) -> Names.shown(earlier + " " + next, 1000));
    }

    /** Returns the parameter {@code input} or {@code value} as JSON text, or the empty string if it is absent. */
    String json(String name) {
        return documents.getOrDefault(name, "");
    }

    Optional<String> optional(String name) {
        return Optional.of(text(name)).filter(text -> !text.isEmpty());
    }

    /**
     * Returns the value of a setting after this request: {@code present} if the parameter is absent, empty if it is
     * {@code none}, and otherwise the result of {@code read}.
     */
    <T> Optional<T> changed(String name, @Nullable T present, Function<String, Optional<T>> read) {
        if (text(name).isEmpty()) {
            return Optional.ofNullable(present);
        }
        return text(name).equalsIgnoreCase("none") ? Optional.empty() : read.apply(name);
    }

    Optional<Instant> instant(String name) {
        try {
            return optional(name).map(MomentText::parse);
        } catch (IllegalArgumentException e) {
            throw invalid(name, "a time such as 2026-01-31T12:00:00Z");
        }
    }

    Optional<Duration> duration(String name) {
        try {
            return optional(name).map(MusterConfig::duration);
        } catch (IllegalArgumentException e) {
            throw invalid(name, "a duration such as 90s or 2h");
        }
    }

    /** Returns the value of a parameter, or the empty string if it is absent. */
    String text(String name) {
        return values.getOrDefault(name, "");
    }

    int number(String name, int unset) {
        try {
            return text(name).isEmpty() ? unset : Integer.parseInt(text(name).strip());
        } catch (NumberFormatException e) {
            throw invalid(name, "a whole number");
        }
    }

    /** Returns a log index, or 0 for an absent parameter. */
    long index(String name) {
        String text = optional(name).orElse("0").strip();
        if (!text.matches("\\d{1,18}")) {
            throw invalid(name, "a log index");
        }
        return Long.parseLong(text);
    }

    boolean flag(String name) {
        if (!text(name).matches("(?i)true|false|")) {
            throw invalid(name, "true or false");
        }
        return values.containsKey(name) && !text(name).equalsIgnoreCase("false");
    }

    <E extends Enum<E>> Optional<E> choice(String name, Class<E> type) {
        return text(name).isEmpty()
                ? Optional.empty()
                : Optional.of(EnumSet.allOf(type).stream()
                        .filter(each -> each.name().equalsIgnoreCase(text(name)))
                        .findFirst()
                        .orElseThrow(() -> invalid(name, "one of " + EnumSet.allOf(type))));
    }

    /** Returns the options for starting a workflow or job. An option that was not given has its default. */
    StartOptions startOptions() {
        StartOptions options = StartOptions.DEFAULT
                .withDelay(duration("delay").orElse(Duration.ZERO))
                .withIfClosed(choice("ifClosed", StartOptions.IfClosed.class).orElse(StartOptions.IfClosed.KEEP))
                .withPriority(number("priority", 0));
        if (optional("startAt").isPresent() && options.delay().isPositive()) {
            throw new Rejection(400, "the start has both 'delay' and 'startAt': give one of them");
        }
        options = instant("startAt").map(options::withStartAt).orElse(options);
        options = optional("queue").map(options::withQueue).orElse(options);
        options = optional("queueKey").map(options::withQueueKey).orElse(options);
        for (Map.Entry<String, String> attribute : attributes.entrySet()) {
            options = options.withAttribute(attribute.getKey(), attribute.getValue());
        }
        if (MomentText.isMeant(text("deadline"))) {
            return options.withDeadline(instant("deadline").orElseThrow());
        }
        return duration("deadline").map(options::withDeadline).orElse(options);
    }

    Duration timeout() {
        Duration timeout = text("timeout").isEmpty() ? Duration.ofSeconds(30) : MusterConfig.duration(text("timeout"));
        if (!timeout.isPositive() || timeout.compareTo(TIMEOUT_MAX) > 0) {
            throw invalid("timeout", "1ms to 1h");
        }
        return timeout;
    }

    Rejection invalid(String name, String wanted) {
        return new Rejection(400, name + " is '" + Names.shown(text(name), 40) + "': use " + wanted);
    }
}
