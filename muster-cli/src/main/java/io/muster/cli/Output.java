package io.muster.cli;

import io.muster.json.Json;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleConsumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Prints results to standard output as tables or JSON, and progress to standard error. */
record Output(PrintWriter out, PrintWriter err, BooleanSupplier json) {
    /** Prints a value as JSON, or else a line of text. */
    void result(Object value, String text) {
        out.println(json.getAsBoolean() ? Json.write(value) : plain(text));
        if (out.checkError()) {
            throw new IllegalStateException("cannot write to standard output");
        }
    }

    void done(String text) {
        result(Map.of("done", true), text);
    }

    void line(String text) {
        out.println(plain(text));
    }

    /** Prints JSON text, with or without {@code --json}. */
    void json(String text) {
        result(Objects.requireNonNullElse(Json.parseExactly(text), Optional.empty()), text);
    }

    void note(String text) {
        err.println(plain(text));
    }

    /** Prints a value as JSON, or else runs the code that prints it for people. */
    void either(Object value, Runnable forPeople) {
        if (json.getAsBoolean()) {
            result(value, "");
        } else {
            forPeople.run();
        }
    }

    /** Prints records. A column is a field name, or {@code HEADING=field.field}. */
    void table(List<? extends Record> rows, String... columns) {
        either(rows, () -> {
            List<List<String>> lines = new ArrayList<>();
            lines.add(Stream.of(columns)
                    .map(column -> column.replaceAll("=.*", "").toUpperCase(Locale.ROOT))
                    .toList());
            for (Record row : rows) {
                Object tree = Json.parse(Json.write(row));
                lines.add(Stream.of(columns)
                        .map(column -> cell(tree, column.replaceAll(".*=", "")))
                        .map(text -> text.isEmpty() ? "-" : plain(text))
                        .toList());
            }
            StringBuilder format = new StringBuilder();
            for (int i = 0; i < columns.length; i++) {
                int column = i;
                format.append("%-")
                        .append(lines.stream()
                                .mapToInt(line -> line.get(column).length())
                                .max()
                                .orElse(1))
                        .append("s  ");
            }
            lines.forEach(line ->
                    out.println(String.format(format.toString(), line.toArray()).stripTrailing()));
        });
    }

    private static String cell(@Nullable Object value, String path) {
        String[] steps = path.split("\\.", 2);
        return switch (value) {
            case null -> "";
            case List<?> list -> list.stream().map(each -> cell(each, path)).collect(Collectors.joining(","));
            case Map<?, ?> map -> cell(map.get(steps[0]), steps.length > 1 ? steps[1] : "");
            default -> value.toString();
        };
    }

    /** Names come from the application's users, and a terminal would obey their control characters. */
    private static String plain(String text) {
        return text.replaceAll("[\\n\\t]+", " ").replaceAll("[\\p{Cc}\\p{Cf}]", "?");
    }

    /** Returns a receiver of byte counts that reports at most once a second. */
    LongConsumer progress(String what) {
        AtomicLong last = new AtomicLong(System.nanoTime());
        return bytes -> {
            if (System.nanoTime() - last.get() > 1_000_000_000L) {
                last.set(System.nanoTime());
                note(what + ": " + (bytes >> 20) + " MiB");
            }
        };
    }

    /** Returns a receiver of shares from 0 to 1 that reports at most once a second, and at the end. */
    DoubleConsumer share(String what) {
        AtomicLong last = new AtomicLong(System.nanoTime());
        return share -> {
            if (share >= 1 || System.nanoTime() - last.get() > 1_000_000_000L) {
                last.set(System.nanoTime());
                note(what + ": " + (int) (100 * share) + "%");
            }
        };
    }

    /** Runs work whose extent is unknown, and reports every two seconds that it continues. */
    <T> T during(String what, Supplier<T> work) {
        long began = System.nanoTime();
        try (ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor()) {
            Future<?> reports = timer.scheduleAtFixedRate(
                    () -> note(what + ": "
                            + Duration.ofNanos(System.nanoTime() - began).toSeconds() + " s"),
                    2,
                    2,
                    TimeUnit.SECONDS);
            try {
                return work.get();
            } finally {
                reports.cancel(false);
            }
        }
    }

    /** Runs a change with reports of progress, and prints its result. */
    void change(String result, Runnable change) {
        done(during("waiting for the cluster", () -> {
            change.run();
            return result;
        }));
    }
}
