package io.muster.service.management.internal;

import io.muster.MusterConfig;
import io.muster.service.internal.Names;
import io.muster.service.internal.json.Json;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/** The checked parameters of a request, from its query and from a JSON object in its body. */
final class Arguments {
    private static final int BODY_MAX = 16 << 10;
    private static final Duration TIMEOUT_MAX = Duration.ofHours(1);

    final Map<String, String> values = new TreeMap<>();
    final ApiRequest request;
    final Access.Caller caller;

    Arguments(ApiRequest request, Access.Caller caller) {
        this.request = request;
        this.caller = caller;
    }

    void read(Route route) {
        for (String pair : request.query().split("&", -1)) {
            if (!pair.isEmpty()) {
                String[] parts = pair.split("=", 2);
                put(
                        route,
                        URLDecoder.decode(parts[0], StandardCharsets.UTF_8),
                        parts.length == 1 ? "" : URLDecoder.decode(parts[1], StandardCharsets.UTF_8));
            }
        }
        body().forEach((name, value) -> {
            if (value instanceof Map || value instanceof List) {
                throw new Rejection(
                        400, "'" + Names.shown(String.valueOf(name), 40) + "' must be a string, number or boolean");
            }
            put(route, String.valueOf(name), Objects.toString(value, ""));
        });
        for (String name : route.parameters()) {
            if (name.endsWith("!") && text(name.replace("!", "")).isEmpty()) {
                throw new Rejection(
                        400, "the parameter '" + name.replace("!", "") + "' is missing: add it to the query");
            }
        }
    }

    private Map<?, ?> body() {
        try {
            byte[] bytes = request.body().readNBytes(BODY_MAX + 1);
            if (bytes.length > BODY_MAX) {
                throw new Rejection(413, "the body has more than " + BODY_MAX + " bytes");
            }
            String text = new String(bytes, StandardCharsets.UTF_8).strip();
            if (!text.isEmpty() && !text.startsWith("{")) {
                throw new Rejection(400, "the body is no JSON object: send one, or put the parameters in the query");
            }
            return text.isEmpty() ? Map.of() : Json.as(Json.parse(text), Map.class);
        } catch (IOException e) {
            throw new Rejection(400, "cannot read the body: " + e.getMessage());
        }
    }

    private void put(Route route, String name, String value) {
        if (route.parameters().stream()
                .noneMatch(known -> known.replace("!", "").equals(name))) {
            throw new Rejection(
                    400,
                    "'" + Names.shown(name, 40) + "' is no parameter of this route: use "
                            + String.join(", ", route.parameters()).replace("!", ""));
        }
        if (values.put(name, value) != null) {
            throw new Rejection(400, "the parameter '" + name + "' is given twice");
        }
    }

    /** Returns the empty string for an absent parameter. */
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

    Duration timeout() {
        Duration timeout = text("timeout").isEmpty() ? Duration.ofSeconds(30) : MusterConfig.duration(text("timeout"));
        if (!timeout.isPositive() || timeout.compareTo(TIMEOUT_MAX) > 0) {
            throw invalid("timeout", "1ms to 1h");
        }
        return timeout;
    }

    private Rejection invalid(String name, String wanted) {
        return new Rejection(400, name + " is '" + Names.shown(text(name), 40) + "': use " + wanted);
    }
}
