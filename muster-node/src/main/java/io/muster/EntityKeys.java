package io.muster;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The keys that set the attributes of entity types: {@code muster.entity.[<name>.]<attribute>}. */
final class EntityKeys {
    /** An environment variable gives a dot for a hyphen, and the annotation suggests camel case. */
    private static final Pattern KEY = Pattern.compile("muster\\.entity\\.([\\p{L}\\p{N}._-]{1,100}\\.)?"
            + "((?i)mailbox|concurrency|max[-.]?idle|max[-.]?deliveries|shard[-.]?group)");

    private static final int LIMIT_MAX = 10_000;

    private EntityKeys() {}

    /** Returns the key with this name, or null if it is none of an entity. */
    static ConfigKeys.@Nullable Key named(String name) {
        Matcher parsed = KEY.matcher(name);
        if (!parsed.matches()) {
            return null;
        }
        boolean allTypes = parsed.group(1) == null;
        return switch (parsed.group(2).toLowerCase(Locale.ROOT).replaceAll("[-.]", "")) {
            case "maxidle" ->
                key(name, ConfigKeys.Type.DURATION, 0, Duration.ofDays(366).toMillis());
            // For all types at once, these two would stop entities from saving, or hide their state.
            case "concurrency" -> allTypes ? null : key(name, ConfigKeys.Type.INTEGER, 0, LIMIT_MAX);
            case "shardgroup" -> allTypes ? null : key(name, ConfigKeys.Type.TEXT, 0, 0);
            default -> key(name, ConfigKeys.Type.INTEGER, 1, LIMIT_MAX);
        };
    }

    private static ConfigKeys.Key key(String name, ConfigKeys.Type type, long low, long high) {
        return new ConfigKeys.Key(name, type, low, high, List.of(), ConfigKeys.Default.computed("none"), "");
    }
}
