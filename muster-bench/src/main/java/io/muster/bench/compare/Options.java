package io.muster.bench.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The optional, positional arguments of a comparison. The first argument is a directory for data. */
record Options(List<String> words) {
    Path directory(String name) throws IOException {
        return Files.createDirectories(Path.of(words.getFirst(), name).toAbsolutePath());
    }

    int number(int position, int fallback) {
        return positive(position < words.size() ? words.get(position) : "" + fallback);
    }

    List<Integer> numbers(int position, String fallback) {
        return split(position, fallback).map(Options::positive).toList();
    }

    <E extends Enum<E>> List<E> names(int position, List<E> known, String fallback) {
        return split(position, fallback)
                .map(word -> known.stream()
                        .filter(each -> each.name().equalsIgnoreCase(word))
                        .findFirst()
                        .orElseThrow(() -> new IllegalArgumentException("'" + word + "' is not one of " + known)))
                .distinct()
                .toList();
    }

    private Stream<String> split(int position, String fallback) {
        return Stream.of((position < words.size() ? words.get(position) : fallback).split(",", -1));
    }

    private static int positive(String word) {
        if (!word.matches("[1-9]\\d{0,6}")) {
            throw new IllegalArgumentException("'" + word + "' is not a whole number from 1 to 9999999");
        }
        return Integer.parseInt(word);
    }
}
