package io.muster.config;

import io.muster.ConfigKeys;
import io.muster.MusterConfig;
import io.muster.spi.ConfigKey;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Builds typed keys, and lists them in the order of their declaration. Not thread-safe while keys are added. */
public final class KeyDeclarations {
    private static final List<String> BOOLEANS = List.of("true", "false");

    private final List<ConfigKey<?>> keys = new ArrayList<>();

    /** Returns the keys declared so far. */
    public List<ConfigKey<?>> all() {
        return List.copyOf(keys);
    }

    /** Returns a builder for a configuration key whose value is any text. */
    public Builder<String> text(String name) {
        return start(name, ConfigKeys.Type.TEXT, 0, 0, List.of(), text -> text);
    }

    /** Returns a builder for a configuration key whose value is the path of a file or directory. */
    public Builder<Path> path(String name) {
        return start(name, ConfigKeys.Type.PATH, 0, 0, List.of(), Path::of);
    }

    /** Returns a builder for a boolean configuration key. */
    public Builder<Boolean> flag(String name) {
        return start(
                name, ConfigKeys.Type.CHOICE, 0, 0, BOOLEANS, text -> "true".equals(ConfigText.choice(text, BOOLEANS)));
    }

    /** Returns a builder for a configuration key whose value is one of the given words. */
    public Builder<String> choice(String name, String... words) {
        return start(name, ConfigKeys.Type.CHOICE, 0, 0, List.of(words), text -> text);
    }

    /**
     * Returns a builder for a configuration key whose value is an integer from {@code min} to {@code max}, inclusive.
     */
    public Builder<Integer> integer(String name, int min, int max) {
        return start(
                name, ConfigKeys.Type.INTEGER, min, max, List.of(), text -> Math.toIntExact(ConfigText.integer(text)));
    }

    /**
     * Returns a builder for a configuration key whose value is a size in bytes from {@code min} to {@code max},
     * inclusive, such as {@code 1KiB} to {@code 1GiB}.
     */
    public Builder<Long> size(String name, String min, String max) {
        return start(
                name, ConfigKeys.Type.SIZE, ConfigText.size(min), ConfigText.size(max), List.of(), ConfigText::size);
    }

    /**
     * Returns a builder for a configuration key whose value is a duration from one millisecond to one year. The upper
     * bound keeps the value in nanoseconds within a {@code long}.
     */
    public Builder<Duration> duration(String name) {
        return duration(name, "1ms", "366d");
    }

    /**
     * Returns a builder for a configuration key whose value is a duration from {@code min} to {@code max}, inclusive.
     */
    public Builder<Duration> duration(String name, String min, String max) {
        long low = ConfigText.duration(min).toMillis();
        long high = ConfigText.duration(max).toMillis();
        return start(name, ConfigKeys.Type.DURATION, low, high, List.of(), ConfigText::duration);
    }

    Builder<Double> factor(String name, int min, int max) {
        return start(name, ConfigKeys.Type.FACTOR, min, max, List.of(), ConfigText::factor);
    }

    Builder<Long> percent(String name, int min, int max) {
        return start(name, ConfigKeys.Type.PERCENT, min, max, List.of(), ConfigText::percent);
    }

    Builder<String> address(String name) {
        return start(name, ConfigKeys.Type.ADDRESS, 0, 0, List.of(), text -> text);
    }

    Builder<String> peers(String name) {
        return start(name, ConfigKeys.Type.PEERS, 0, 0, List.of(), text -> text);
    }

    private <T> Builder<T> start(
            String name, ConfigKeys.Type type, long low, long high, List<String> choices, Function<String, T> parser) {
        return new Builder<>(
                (unset, meaning) -> new ConfigKeys.Key(name, type, low, high, choices, unset, meaning),
                false,
                (config, key) -> parser.apply(
                        config.beans().getOrDefault(name, key.unset().under(config.preset()))));
    }

    /**
     * A builder of one configuration key. Set a default or call {@link #optional}, and then call {@link #describe} to
     * create the key.
     */
    public final class Builder<T> {
        private final BiFunction<ConfigKeys.Default, String, ConfigKeys.Key> definition;
        private final boolean inComponent;
        private final BiFunction<MusterConfig, ConfigKeys.Key, T> reader;
        private ConfigKeys.@Nullable Default unset;

        private Builder(
                BiFunction<ConfigKeys.Default, String, ConfigKeys.Key> definition,
                boolean inComponent,
                BiFunction<MusterConfig, ConfigKeys.Key, T> reader) {
            this.definition = definition;
            this.inComponent = inComponent;
            this.reader = reader;
        }

        /**
         * Declares that the {@link MusterConfig} record already holds this key's value. Looking up the key calls
         * {@code accessor} on the record, so the key and the record cannot disagree.
         */
        <U> Builder<U> component(Function<MusterConfig, U> accessor) {
            return new Builder<>(definition, true, (config, _) -> accessor.apply(config));
        }

        /**
         * Sets one default value for the configuration key, to be used in development, testing and production alike.
         */
        public Builder<T> byDefault(String value) {
            return byDefault(value, value, value);
        }

        /**
         * Sets separate default values of the configuration key for the development, testing and production presets.
         */
        public Builder<T> byDefault(String development, String testing, String production) {
            unset = new ConfigKeys.Default(development, testing, production, false);
            return this;
        }

        /**
         * Marks the key's default as computed from other settings, and sets the text that describes it in the manual.
         */
        Builder<T> computedDefault(String description) {
            unset = new ConfigKeys.Default(description, description, description, true);
            return this;
        }

        /** Makes the key optional, so that it reads as an empty {@code Optional} if it is not set. */
        public Builder<Optional<T>> optional() {
            return optional("none");
        }

        /**
         * Makes the key optional, so that it reads as an empty {@code Optional} if it is not set. {@code fallback} is
         * the text that the manual shows as the default.
         */
        public Builder<Optional<T>> optional(String fallback) {
            BiFunction<MusterConfig, ConfigKeys.Key, Optional<T>> ifSet = (config, key) ->
                    config.beans().containsKey(key.name()) ? Optional.of(reader.apply(config, key)) : Optional.empty();
            return new Builder<>(definition, false, ifSet).computedDefault(fallback);
        }

        /**
         * Finishes building the configuration key, adds it to {@link KeyDeclarations#all()} and returns it. {@code
         * meaning} is the description that the manual shows for the key.
         */
        public ConfigKey<T> describe(String meaning) {
            ConfigKeys.Default chosen = Objects.requireNonNull(unset, "a key needs byDefault() or optional()");
            ConfigKey<T> key = new DeclaredKey<>(definition.apply(chosen, meaning), inComponent, reader);
            keys.add(key);
            return key;
        }
    }
}
