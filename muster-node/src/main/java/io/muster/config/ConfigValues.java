package io.muster.config;

import io.muster.ConfigKeys;
import io.muster.MusterConfig;
import io.muster.Preset;
import io.muster.codes.ConfigCodes;
import io.muster.spi.ConfigKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads typed configuration values and collects their problems, so that startup reports all of them at once. An invalid
 * value is replaced by its default and reading continues.
 */
public final class ConfigValues {
    /**
     * The UTF-8 byte order mark as it appears when decoded as UTF-8 and as ISO 8859-1. If a configuration file starts
     * with the mark, the mark ends up in the name of the first key.
     */
    private static final List<String> BYTE_ORDER_MARKS = List.of("\ufeff", "\u00ef\u00bb\u00bf");

    private final Collection<String> names;
    private final Function<String, @Nullable String> source;
    private final List<MusterConfig.Problem> errors = new ArrayList<>();
    private final List<MusterConfig.Problem> warnings = new ArrayList<>();
    private Preset preset = Preset.PRODUCTION;

    ConfigValues(Function<String, @Nullable String> source, Collection<String> names) {
        this.names = names;
        this.source = source;
    }

    void preset(Preset value) {
        preset = value;
    }

    void error(String code, String key, String text) {
        MusterConfig.Problem problem = new MusterConfig.Problem(code, key, text);
        if (!errors.contains(problem)) {
            errors.add(problem);
        }
    }

    /** Reports a problem that prevents the start. */
    public void error(String code, ConfigKey<?> key, String text) {
        error(code, key.name(), text);
    }

    /** Reports a configuration error if {@code key} is set but none of the keys in {@code oneOf} is. */
    public void requireOneOf(ConfigKey<?> key, ConfigKey<?>... oneOf) {
        if (explicit(key) != null && Stream.of(oneOf).allMatch(other -> explicit(other) == null)) {
            error(
                    ConfigCodes.INCONSISTENT,
                    key,
                    "needs " + Stream.of(oneOf).map(ConfigKey::name).collect(Collectors.joining(" or "))
                            + ": set it too, or remove this key");
        }
    }

    void warning(String code, String key, String text) {
        warnings.add(new MusterConfig.Problem(code, key, text));
    }

    /** Returns whether an error has been reported for a key. */
    boolean hasError(ConfigKey<?> key) {
        return errors.stream().anyMatch(problem -> problem.key().equals(key.name()));
    }

    List<MusterConfig.Problem> errors() {
        errors.sort(order());
        return errors;
    }

    List<MusterConfig.Problem> warnings() {
        warnings.sort(order());
        return warnings;
    }

    private static Comparator<MusterConfig.Problem> order() {
        return Comparator.comparing(MusterConfig.Problem::code).thenComparing(MusterConfig.Problem::key);
    }

    /**
     * Returns the raw value of a configuration property, which need not be a declared key, or null if it is not set.
     */
    @Nullable
    String lookup(String name) {
        String value = source.apply(name);
        // An existing node has its data in the default directory, so that key is reported as a near miss instead.
        if (value == null && !name.equals(StorageKeys.DATA_DIR.name())) {
            for (String mark : BYTE_ORDER_MARKS) {
                if (names.contains(mark + name)) {
                    return source.apply(mark + name);
                }
            }
        }
        return value;
    }

    /** Returns the environment variable that sets a key. */
    static String variable(ConfigKey<?> key) {
        return variable(key.name());
    }

    static String variable(String key) {
        return key.replaceAll("[^a-z0-9]", "_").toUpperCase(Locale.ROOT);
    }

    /** Returns whether a key is present without a value. MicroProfile Config lists such a key but gives no value. */
    boolean empty(ConfigKey<?> key) {
        String variable = variable(key);
        String exported = names.contains(variable) ? Objects.requireNonNullElse(lookup(variable), "") : null;
        return explicit(key) == null
                && (lookup(key.name()) != null
                        || names.contains(key.name())
                        || (exported != null && exported.isBlank()));
    }

    /** Returns whether a key is set only under the name of its variable, in a source that does not translate it. */
    boolean isOnlyUnderVariable(ConfigKey<?> key) {
        String value = names.contains(variable(key)) ? lookup(variable(key)) : null;
        return value != null
                && !value.isBlank()
                && lookup(key.name()) == null
                && list(key).isEmpty();
    }

    /**
     * Returns the elements of a list setting. A single value such as {@code muster.peers=a,b} overrides indexed keys
     * such as {@code muster.peers[0]}.
     */
    List<String> list(ConfigKey<?> key) {
        String line = explicit(key);
        List<String> elements = ConfigLists.elements(key, names, this::lookup).stream()
                .flatMap(element -> ConfigLists.split(element).stream())
                .toList();
        // Some YAML sources also give a list of maps as one value in their own syntax.
        if (line == null || (!elements.isEmpty() && line.contains("{"))) {
            return elements;
        }
        List<String> items = ConfigLists.split(line);
        if (!items.containsAll(elements)) {
            warning(
                    ConfigCodes.QUESTIONABLE,
                    key.name(),
                    "is set as one value, which overrides the elements that have their own keys");
        }
        return items;
    }

    /**
     * Returns a key's configured text without trimming or parsing it, or null if the key is not set. Kubernetes may set
     * a key by accident, to a service URL such as {@code tcp://10.0.0.1:80}. Unless the key holds addresses or a
     * secret, such a URL is reported as an error and null is returned.
     */
    @Nullable
    String raw(ConfigKey<?> key) {
        String value = lookup(key.name());
        if (value == null && key.definition().type() == ConfigKeys.Type.TEXT && !ConfigLists.hasNamedElements(key)) {
            List<String> elements = ConfigLists.elements(key, names, this::lookup);
            return elements.isEmpty() ? null : String.join(",", elements);
        }
        boolean address = key.definition().type() == ConfigKeys.Type.PEERS
                || key.definition().type() == ConfigKeys.Type.ADDRESS;
        if (value != null && !address && !key.definition().secret() && ConfigText.serviceLink(value)) {
            error(
                    ConfigCodes.SERVICE_LINK,
                    key,
                    "'" + ConfigText.shown(value) + "' looks like a Kubernetes service link: set enableServiceLinks:"
                            + " false in the pod, or rename the service");
            return null;
        }
        return value;
    }

    /**
     * Returns a key's configured value with surrounding quotes and trailing comments removed, or null if it is blank or
     * not set.
     */
    public @Nullable String explicit(ConfigKey<?> key) {
        String value = raw(key);
        if (value == null) {
            return null;
        }
        // In a list of several lines, a comment ends with its line.
        String clean = PlainText.of(value.strip().contains("\n") ? value.replaceAll("(?m)(^|\\s)#.*$", "") : value);
        return clean.isEmpty() ? null : clean;
    }

    /** Returns the text configured for a key, or the key's default if it is unset. */
    String text(ConfigKey<?> key) {
        String value = explicit(key);
        return value == null ? key.definition().unset().under(preset) : value;
    }

    String choice(ConfigKey<?> key) {
        String value = explicit(key);
        if (value == null) {
            return key.definition().unset().under(preset);
        }
        String word = ConfigText.choice(value, key.definition().choices());
        if (word != null) {
            return word;
        }
        error(
                ConfigCodes.BAD_VALUE,
                key,
                "'" + ConfigText.shown(value) + "' is not one of "
                        + String.join(", ", key.definition().choices()));
        return key.definition().unset().under(preset);
    }

    long integer(ConfigKey<?> key) {
        return number(key, ConfigText::integer);
    }

    long size(ConfigKey<?> key) {
        return number(key, ConfigText::size);
    }

    /**
     * Returns the size in bytes configured for a key, or the fallback {@code computed} if the key is unset or invalid.
     */
    long size(ConfigKey<?> key, long computed) {
        return number(key, ConfigText::size, computed);
    }

    long percent(ConfigKey<?> key) {
        return number(key, text -> ConfigText.off(text) ? 0 : ConfigText.percent(text));
    }

    Duration duration(ConfigKey<?> key) {
        return duration(key, ConfigText.duration(key.definition().unset().under(preset)));
    }

    /** Like {@link #duration(ConfigKey, Duration)}, but returns zero for a word such as {@code off}. */
    Duration durationOrNever(ConfigKey<?> key, Duration computed) {
        String value = explicit(key);
        return value != null && ConfigText.off(value) ? Duration.ZERO : duration(key, computed);
    }

    /** Returns the duration configured for a key, or the fallback {@code computed} if the key is unset or invalid. */
    Duration duration(ConfigKey<?> key, Duration computed) {
        String value = explicit(key);
        if (value == null) {
            return computed;
        }
        try {
            Duration duration = ConfigText.duration(value);
            if (duration.compareTo(Duration.ofMillis(key.definition().low())) >= 0
                    && duration.compareTo(Duration.ofMillis(key.definition().high())) <= 0) {
                return duration;
            }
            Duration max = Duration.ofMillis(key.definition().high());
            error(
                    ConfigCodes.BAD_VALUE,
                    key,
                    "'" + ConfigText.shown(value) + "' is out of range: use "
                            + key.definition().low() + "ms to "
                            + (max.toDays() > 0 ? max.toDays() + "d" : max.toHours() + "h"));
        } catch (IllegalArgumentException e) {
            error(ConfigCodes.BAD_VALUE, key, String.valueOf(e.getMessage()));
        }
        return computed;
    }

    double factor(ConfigKey<?> key) {
        return number(key, ConfigText::factor);
    }

    private <N extends Number> N number(ConfigKey<?> key, Function<String, N> parser) {
        return number(key, parser, parser.apply(key.definition().unset().under(preset)));
    }

    /** Returns the integer configured for a key, or the fallback {@code computed} if the key is unset or invalid. */
    long integer(ConfigKey<?> key, long computed) {
        return number(key, ConfigText::integer, computed);
    }

    private <N extends Number> N number(ConfigKey<?> key, Function<String, N> parser, N unset) {
        String value = explicit(key);
        if (value == null) {
            return unset;
        }
        try {
            N number = parser.apply(value);
            if (number.doubleValue() >= key.definition().low()
                    && number.doubleValue() <= key.definition().high()) {
                return number;
            }
            error(ConfigCodes.BAD_VALUE, key, outOfRange(value, key));
        } catch (IllegalArgumentException e) {
            error(ConfigCodes.BAD_VALUE, key, String.valueOf(e.getMessage()));
        }
        return unset;
    }

    private static String outOfRange(String value, ConfigKey<?> key) {
        return "'" + ConfigText.shown(value) + "' is out of range: use "
                + key.definition().low() + " to " + key.definition().high()
                + (key.definition().type() == ConfigKeys.Type.SIZE
                        ? " bytes"
                        : key.definition().type() == ConfigKeys.Type.PERCENT ? " percent" : "");
    }
}
