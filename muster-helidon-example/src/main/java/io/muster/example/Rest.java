package io.muster.example;

import io.muster.Consistency;
import io.muster.cdi.CallOptions;
import io.muster.service.lock.Holder;
import jakarta.json.JsonNumber;
import jakarta.json.JsonObject;
import jakarta.json.JsonString;
import jakarta.json.JsonValue;
import jakarta.json.spi.JsonProvider;
import jakarta.ws.rs.BadRequestException;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.io.StringReader;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Helpers for the REST resources: strict request parsing and JSON responses. */
final class Rest {
    /** Parsed JSON can take many times the heap of its text, so the limit of a body's size is not enough. */
    private static final int JSON_TOKENS_MAX = 10_000;

    /** The static methods of {@code jakarta.json.Json} search all jars for this provider at each call. */
    static final JsonProvider JSON = JsonProvider.provider();

    private Rest() {}

    /** Builds a response with a JSON object from alternating names and values. */
    static Response json(int status, @Nullable Object... namesAndValues) {
        var body = JSON.createObjectBuilder();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            body.add(String.valueOf(namesAndValues[i]), value(namesAndValues[i + 1]));
        }
        return Response.status(status)
                .type(MediaType.APPLICATION_JSON)
                .entity(body.build().toString())
                .build();
    }

    private static JsonValue value(@Nullable Object value) {
        return switch (value) {
            case null -> JsonValue.NULL;
            case Boolean bool -> bool ? JsonValue.TRUE : JsonValue.FALSE;
            case Long number -> JSON.createValue(number);
            default -> JSON.createValue(value.toString());
        };
    }

    static BadRequestException bad(String message) {
        return new BadRequestException(json(400, "message", message));
    }

    /** Runs a write, and answers 400 if a number would overflow. */
    static <T> T write(Supplier<T> write) {
        try {
            return write.get();
        } catch (ArithmeticException overflow) {
            throw bad("a number would overflow; nothing was changed");
        }
    }

    /** Runs a read at the requested consistency level. A bounded read may be up to one second stale. */
    static <T> T read(@Nullable String consistency, Supplier<T> read) {
        CallOptions options = switch (consistency == null ? "linearizable" : consistency.toLowerCase(Locale.ROOT)) {
            case "linearizable" -> CallOptions.reading(Consistency.LINEARIZABLE);
            case "lease" -> CallOptions.reading(Consistency.LEASE);
            case "session" -> CallOptions.reading(Consistency.SESSION);
            case "bounded" -> CallOptions.readingWithin(Duration.ofSeconds(1));
            case "local" -> CallOptions.reading(Consistency.LOCAL);
            default ->
                throw bad("consistency=" + consistency
                        + " is not a consistency level: use linearizable, lease, session, bounded or local");
        };
        return options.call(read::get);
    }

    /** Runs a call of a service, and answers 400 if it refuses a name. */
    static <T> T checked(Supplier<T> call) {
        try {
            return call.get();
        } catch (IllegalArgumentException wrong) {
            throw bad(String.valueOf(wrong.getMessage()));
        }
    }

    static Response holder(Optional<Holder> holder) {
        return holder.map(known -> json(200, "node", known.node(), "token", known.token()))
                .orElseGet(() -> json(404, "message", "no node holds it"));
    }

    /** Parses a query parameter from 0 to {@code most}; an absent or empty one has the value {@code unset}. */
    static long parameter(String name, @Nullable String text, long unset, long most) {
        try {
            long number = text == null || text.isEmpty() ? unset : Long.parseLong(text);
            if (number >= 0 && number <= most) {
                return number;
            }
        } catch (NumberFormatException wrong) {
            // Reported below like a number out of range.
        }
        throw bad(name + " must be a whole number from 0 to " + most + ", not " + text);
    }

    static boolean flag(String name, @Nullable String text, boolean unset) {
        return switch (text == null ? "" : text.toLowerCase(Locale.ROOT)) {
            case "" -> unset;
            case "true" -> true;
            case "false" -> false;
            default -> throw bad(name + " must be true or false, not " + text);
        };
    }

    static JsonObject body(@Nullable String text) {
        String json = text == null ? "" : text;
        try (var parser = JSON.createParser(new StringReader(json));
                var reader = JSON.createReader(new StringReader(json))) {
            for (int tokens = 0; tokens < JSON_TOKENS_MAX && parser.hasNext(); tokens++) {
                parser.next();
            }
            if (!parser.hasNext()) {
                return reader.readObject();
            }
        } catch (RuntimeException wrong) { // excessive nesting does not throw JsonException
            throw bad("the body is not a JSON object: " + wrong.getMessage());
        }
        throw bad("the body has more than " + JSON_TOKENS_MAX + " JSON tokens: send only the fields of this route");
    }

    static String string(JsonObject body, String name) {
        String value = optionalString(body, name);
        if (value == null) {
            throw bad("\"" + name + "\" must be a string");
        }
        return value;
    }

    static @Nullable String optionalString(JsonObject body, String name) {
        return switch (body.getOrDefault(name, JsonValue.NULL)) {
            case JsonString string -> string.getString();
            case JsonValue value when value.getValueType() == JsonValue.ValueType.NULL -> null;
            default -> throw bad("\"" + name + "\" must be a string or null");
        };
    }

    static long number(JsonObject body, String name, long least) {
        try {
            if (body.get(name) instanceof JsonNumber number && number.longValueExact() >= least) {
                return number.longValueExact();
            }
        } catch (ArithmeticException tooLarge) {
            // Reported below like any other invalid number.
        }
        throw bad("\"" + name + "\" must be a whole number of at least " + least);
    }
}
