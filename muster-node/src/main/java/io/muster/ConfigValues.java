package io.muster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads typed configuration values and collects their problems, so that startup reports all of them at once. An invalid
 * value is replaced by its default and reading continues.
 */
final class ConfigValues {
    /** The byte order mark, read as UTF-8 and as ISO 8859-1. It becomes part of the first key of a file. */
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

    void error(int number, String key, String text) {
        MusterConfig.Problem problem = new MusterConfig.Problem("MUSTER-" + number, key, text);
        if (!errors.contains(problem)) {
            errors.add(problem);
        }
    }

    void error(int number, ConfigKeys.Key key, String text) {
        error(number, key.name(), text);
    }

    void warning(int number, String key, String text) {
        warnings.add(new MusterConfig.Problem("MUSTER-" + number, key, text));
    }

    /** Whether something is wrong with a value, so that nothing can be said of what it means. */
    boolean faulty(ConfigKeys.Key key) {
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

    /** Returns the value of any name in the source, or null. */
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

    /** Returns whether a key is present without a value. MicroProfile Config lists such a key but gives no value. */
    boolean empty(ConfigKeys.Key key) {
        String variable = ConfigNames.variable(key);
        String exported = names.contains(variable) ? Objects.requireNonNullElse(lookup(variable), "") : null;
        return set(key) == null
                && (lookup(key.name()) != null
                        || names.contains(key.name())
                        || (exported != null && exported.isBlank()));
    }

    /** Returns the elements of a list. A value on one line overrides elements with their own keys. */
    List<String> list(ConfigKeys.Key key) {
        String line = set(key);
        List<String> elements = ConfigLists.elements(key, names, this::lookup).stream()
                .flatMap(element -> ConfigLists.split(element).stream())
                .toList();
        // Some YAML sources also give a list of maps as one value in their own syntax.
        if (line == null || (!elements.isEmpty() && line.contains("{"))) {
            return elements;
        }
        List<String> items = ConfigLists.split(line);
        if (!items.containsAll(elements)) {
            warning(1510, key.name(), "is set as one value, which overrides the elements that have their own keys");
        }
        return items;
    }

    /** Returns the value as typed, even if it is blank, or null if there is none. */
    @Nullable
    String raw(ConfigKeys.Key key) {
        String value = lookup(key.name());
        boolean address = key.type() == ConfigKeys.Type.PEERS || key.type() == ConfigKeys.Type.ADDRESS;
        if (value != null && !address && !key.secret() && ConfigText.serviceLink(value)) {
            error(
                    1511,
                    key,
                    "'" + ConfigText.shown(value) + "' looks like a Kubernetes service link: set enableServiceLinks:"
                            + " false in the pod, or rename the service");
            return null;
        }
        return value;
    }

    /** Returns the value without quotes and comment, or null if it is blank or not set. */
    @Nullable
    String set(ConfigKeys.Key key) {
        String value = raw(key);
        if (value == null) {
            return null;
        }
        // In a list of several lines, a comment ends with its line.
        String clean = PlainText.of(value.strip().contains("\n") ? value.replaceAll("(?m)(^|\\s)#.*$", "") : value);
        return clean.isEmpty() ? null : clean;
    }

    /** A set value, or its default. */
    String text(ConfigKeys.Key key) {
        String value = set(key);
        return value == null ? key.unset().under(preset) : value;
    }

    String choice(ConfigKeys.Key key) {
        String value = set(key);
        if (value == null) {
            return key.unset().under(preset);
        }
        String word = ConfigText.choice(value, key.choices());
        if (word != null) {
            return word;
        }
        error(1502, key, "'" + ConfigText.shown(value) + "' is not one of " + String.join(", ", key.choices()));
        return key.unset().under(preset);
    }

    long integer(ConfigKeys.Key key) {
        return number(key, ConfigText::integer);
    }

    long size(ConfigKeys.Key key) {
        return number(key, ConfigText::size);
    }

    /** A size with a default that depends on others. */
    long size(ConfigKeys.Key key, long computed) {
        return number(key, ConfigText::size, computed);
    }

    long percent(ConfigKeys.Key key) {
        return number(key, text -> ConfigText.off(text) ? 0 : ConfigText.percent(text));
    }

    Duration duration(ConfigKeys.Key key) {
        return duration(key, ConfigText.duration(key.unset().under(preset)));
    }

    /** Returns a duration that can be switched off, or zero if it is off or not set. */
    Duration durationOrNever(ConfigKeys.Key key) {
        String value = set(key);
        return value != null && ConfigText.off(value) ? Duration.ZERO : duration(key, Duration.ZERO);
    }

    /** A duration with a default that depends on others. */
    Duration duration(ConfigKeys.Key key, Duration computed) {
        String value = set(key);
        if (value == null) {
            return computed;
        }
        try {
            Duration duration = ConfigText.duration(value);
            if (duration.compareTo(Duration.ofMillis(key.low())) >= 0
                    && duration.compareTo(Duration.ofMillis(key.high())) <= 0) {
                return duration;
            }
            error(1502, key, "'" + ConfigText.shown(value) + "' is out of range: use " + key.low() + "ms to 366d");
        } catch (IllegalArgumentException e) {
            error(1502, key, String.valueOf(e.getMessage()));
        }
        return computed;
    }

    double factor(ConfigKeys.Key key) {
        double unset = ConfigText.factor(key.unset().under(preset));
        String value = set(key);
        if (value == null) {
            return unset;
        }
        try {
            double factor = ConfigText.factor(value);
            if (factor >= key.low() && factor <= key.high()) {
                return factor;
            }
            error(1502, key, outOfRange(value, key));
        } catch (IllegalArgumentException e) {
            error(1502, key, String.valueOf(e.getMessage()));
        }
        return unset;
    }

    private long number(ConfigKeys.Key key, Function<String, Long> parser) {
        return number(key, parser, parser.apply(key.unset().under(preset)));
    }

    /** A number with a default that depends on others. */
    long integer(ConfigKeys.Key key, long computed) {
        return number(key, ConfigText::integer, computed);
    }

    private long number(ConfigKeys.Key key, Function<String, Long> parser, long unset) {
        String value = set(key);
        if (value == null) {
            return unset;
        }
        try {
            long number = parser.apply(value);
            if (number >= key.low() && number <= key.high()) {
                return number;
            }
            error(1502, key, outOfRange(value, key));
        } catch (IllegalArgumentException e) {
            error(1502, key, String.valueOf(e.getMessage()));
        }
        return unset;
    }

    private static String outOfRange(String value, ConfigKeys.Key key) {
        return "'" + ConfigText.shown(value) + "' is out of range: use " + key.low() + " to " + key.high()
                + (key.type() == ConfigKeys.Type.SIZE
                        ? " bytes"
                        : key.type() == ConfigKeys.Type.PERCENT ? " percent" : "");
    }
}
