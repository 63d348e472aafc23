package io.muster.bench.compare;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Arguments of the form {@code name=value}. The last value of a name counts, except that all flags do. */
record Options(List<String> words) {
    private static final String NUMBER = "[1-9]\\d{0,6}";
    private static final String SYSTEM = anyOf(Entrant.FOR_REQUESTS);
    private static final String LOAD = anyOf(List.of(Load.values()));

    private static final Pattern VALID = Pattern.compile(String.join(
            "|",
            "(rounds|seconds|warm-up|confirm-seconds)=" + NUMBER,
            "(steps|callers|rates(\\." + SYSTEM + ")?(\\." + LOAD + ")?)=" + listOf(NUMBER),
            "systems=" + listOf(SYSTEM),
            "loads=" + listOf(LOAD),
            "(samples|flag)=.+"));

    Options {
        // A mistake must not wait until the clusters are warm.
        for (String word : words) {
            if (!VALID.matcher(word).matches()) {
                throw new IllegalArgumentException(
                        "'" + word + "' is no valid option: see the first lines of bench.sh");
            }
        }
    }

    static String name(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    private static String anyOf(List<? extends Enum<?>> values) {
        return values.stream().map(Options::name).collect(Collectors.joining("|", "(", ")"));
    }

    private static String listOf(String element) {
        return element + "(," + element + ")*";
    }

    Options plus(List<String> later) {
        return new Options(Stream.concat(words.stream(), later.stream()).toList());
    }

    List<String> all(String name) {
        return words.stream()
                .filter(word -> word.startsWith(name + "="))
                .map(word -> word.substring(name.length() + 1))
                .toList();
    }

    String text(String name, String fallback) {
        List<String> values = all(name);
        return values.isEmpty() ? fallback : values.getLast();
    }

    int number(String name, int fallback) {
        return Integer.parseInt(text(name, "" + fallback));
    }

    Duration seconds(String name, int fallback) {
        return Duration.ofSeconds(number(name, fallback));
    }

    /** Returns numbers in ascending order. */
    List<Integer> numbers(String name, String fallback) {
        return split(name, fallback).map(Integer::valueOf).sorted().toList();
    }

    List<Entrant> systems(String fallback) {
        return split("systems", fallback).map(Entrant::valueOf).toList();
    }

    List<Load> loads(String fallback) {
        return split("loads", fallback).map(Load::valueOf).toList();
    }

    /** Returns the rates that are set for the system under the load, else for the system, the load, or all. */
    List<Integer> rates(Entrant entrant, Load load, String fallback) {
        String own = "rates." + name(entrant);
        return numbers(own + "." + name(load), text(own, text("rates." + name(load), text("rates", fallback))));
    }

    private Stream<String> split(String name, String fallback) {
        return Stream.of(text(name, fallback).toUpperCase(Locale.ROOT).split(",", -1))
                .distinct();
    }
}
