package io.muster.cdi.extension.model;

import io.muster.ConfigKeys;
import io.muster.Consistency;
import io.muster.MusterConfig;
import io.muster.codes.ConfigCodes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads the configuration keys {@code muster.bean.<bean>.<method>.timeout}, {@code .consistency} and
 * {@code .max-staleness}, which override annotations. An invalid value is problem 1502 and an unused key is problem
 * 1501.
 */
public final class BeanKeys {
    private final String prefix;
    private final Source source;
    private final Set<String> asked = new HashSet<>();
    private final Problems problems;

    /**
     * The source of the bean keys. Values are looked up by name, because a source such as the environment may list a
     * key in another spelling.
     *
     * @param names all keys of beans that are set, as far as sources list them
     * @param value the value of a key, null if it is not set
     */
    public record Source(SortedSet<String> names, Function<String, @Nullable String> value) {
        /** Takes the keys of beans from all names of a configuration. */
        public static Source of(Collection<String> all, Function<String, @Nullable String> value) {
            SortedSet<String> names = new TreeSet<>();
            for (String name : all) {
                if (name.startsWith(ConfigKeys.BEAN_PREFIX) && value.apply(name) != null) {
                    names.add(name);
                }
            }
            return new Source(names, value);
        }

        /** Reports configuration keys that name a bean that does not exist. */
        public void checkBeans(Collection<String> beans, Problems problems) {
            for (String key : names) {
                boolean known = beans.stream().anyMatch(bean -> key.startsWith(ConfigKeys.BEAN_PREFIX + bean + "."));
                if (!known) {
                    problems.error(
                            ConfigCodes.UNKNOWN_KEY,
                            key,
                            "names no replicated bean. Known beans: " + new TreeSet<>(beans));
                }
            }
        }
    }

    public BeanKeys(String bean, Source source, Problems problems) {
        this.prefix = ConfigKeys.BEAN_PREFIX + bean + ".";
        this.source = source;
        this.problems = problems;
    }

    /** Returns the timeout that is configured for a method. */
    public Optional<Duration> timeout(String method) {
        return value(method, "timeout", BeanKeys::positive);
    }

    /** How old the state may be for a bounded read. */
    public Optional<Duration> maxStaleness(String method) {
        return value(method, "max-staleness", BeanKeys::positive);
    }

    /** Reads a duration that is neither zero nor negative. */
    public static Duration positive(String text) {
        Duration duration = MusterConfig.duration(text);
        if (duration.isZero() || duration.isNegative()) {
            throw new IllegalArgumentException("'" + text + "' is not positive. Use a positive duration");
        }
        return duration;
    }

    /** Returns the consistency level that is configured for a read. */
    public Optional<Consistency> level(String method) {
        return value(method, "consistency", text -> {
            try {
                return Consistency.valueOf(
                        text.replaceAll("\\s#.*|[\"']", "").strip().toUpperCase(Locale.ROOT));
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(
                        "'" + text + "' is not a consistency level. Use one of " + List.of(Consistency.values()), e);
            }
        });
    }

    private <T> Optional<T> value(String method, String property, Function<String, T> parser) {
        String key = prefix + method + "." + property;
        asked.add(key);
        String text = source.value().apply(key);
        if (text == null) {
            return Optional.empty();
        }
        try {
            return Optional.of(parser.apply(text));
        } catch (IllegalArgumentException e) {
            problems.error(ConfigCodes.BAD_VALUE, key, String.valueOf(e.getMessage()));
            return Optional.empty();
        }
    }

    /** Reports keys that no method asked for. */
    public void checkUnused() {
        for (String key : source.names()) {
            if (key.startsWith(prefix) && !asked.contains(key)) {
                List<String> known = new ArrayList<>(new TreeSet<>(asked));
                problems.error(ConfigCodes.UNKNOWN_KEY, key, "is not a key of this bean. Known keys: " + known);
            }
        }
    }
}
