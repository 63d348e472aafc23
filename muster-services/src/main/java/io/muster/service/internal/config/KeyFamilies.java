package io.muster.service.internal.config;

import io.muster.config.KeyDeclarations;
import io.muster.spi.ConfigKey;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The configuration keys whose names contain the name of a shard group, a queue or an entity type. */
final class KeyFamilies {
    private static final Pattern GROUP_KEY =
            Pattern.compile("muster\\.shard-group\\.(?!default\\.)[a-z][a-z0-9-]{0,39}\\.(shards|label)");

    /**
     * Matches the keys of a queue. It accepts {@code key.rate} for {@code key-rate}, because an environment variable
     * cannot contain a hyphen.
     */
    private static final Pattern QUEUE_KEY =
            Pattern.compile("muster\\.queue\\.[A-Za-z][A-Za-z0-9_-]{0,39}\\.((key[-.])?(concurrency|rate)|capacity)");

    /**
     * Matches the keys of an entity type. It also accepts a dot in place of a hyphen, for environment variables, and
     * the camel case of the annotation's attributes.
     */
    private static final Pattern ENTITY_KEY = Pattern.compile("muster\\.entity\\.([\\p{L}\\p{N}._-]{1,100}\\.)?"
            + "((?i)mailbox|concurrency|max[-.]?idle|max[-.]?deliveries|shard[-.]?group)");

    private static final int LIMIT_MAX = 10_000;

    private KeyFamilies() {}

    /** Returns the key with a name such as {@code muster.shard-group.gpu.label}, or null if no family has it. */
    static @Nullable ConfigKey<?> key(String name) {
        KeyDeclarations.Builder<?> syntax = syntax(new KeyDeclarations(), name);
        return syntax == null ? null : syntax.optional().describe("");
    }

    private static KeyDeclarations.@Nullable Builder<?> syntax(KeyDeclarations keys, String name) {
        if (QUEUE_KEY.matcher(name).matches()) {
            return name.endsWith("rate") ? keys.text(name) : keys.integer(name, 1, 1_000_000_000);
        }
        if (GROUP_KEY.matcher(name).matches()) {
            int max = (int) ServiceKeys.SHARDS.definition().high();
            return name.endsWith(".shards") ? keys.integer(name, 1, max) : keys.text(name);
        }
        Matcher entity = ENTITY_KEY.matcher(name);
        if (!entity.matches()) {
            return null;
        }
        boolean allTypes = entity.group(1) == null;
        return switch (entity.group(2).toLowerCase(Locale.ROOT).replaceAll("[-.]", "")) {
            case "maxidle" -> keys.duration(name, "0s", "366d");
            // Concurrency and shard group cannot be set for all types at once. The first would stop entities from
            // saving, and the second would hide their saved state.
            case "concurrency" -> allTypes ? null : keys.integer(name, 0, LIMIT_MAX);
            case "shardgroup" -> allTypes ? null : keys.text(name);
            default -> keys.integer(name, 1, LIMIT_MAX);
        };
    }
}
