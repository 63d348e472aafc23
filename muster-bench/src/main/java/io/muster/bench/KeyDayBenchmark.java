package io.muster.bench;

import io.muster.testing.files.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/**
 * Measures a day of 1,000 keyed writes a second on one node with default limits: the heap for each key, the snapshot,
 * and a restart after a crash. The node writes the last 20 minutes, and gets the earlier keys as {@link DayReceipts}.
 * It fails if a key is refused or forgotten.
 */
public final class KeyDayBenchmark {
    private KeyDayBenchmark() {}

    /**
     * Runs the measurement.
     *
     * @param arguments a directory for the data, the writes for each second of the day (1,000), the heap in MiB
     *     (1,434), and the characters of a result (96)
     */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        String rate = arguments.length > 1 ? arguments[1] : "1000";
        String heap = arguments.length > 2 ? arguments[2] : "1434";
        String characters = arguments.length > 3 ? arguments[3] : "96";
        Path directory = Files.createTempDirectory(Files.createDirectories(Path.of(arguments[0])), "day-");
        ProcessBuilder node = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx" + heap + "m",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-Djava.util.logging.config.file=" + System.getProperty("java.util.logging.config.file", ""),
                        "-cp",
                        System.getProperty("java.class.path"),
                        KeyDayNode.class.getName(),
                        directory.toString(),
                        rate,
                        characters,
                        Long.toString(System.currentTimeMillis()))
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        try {
            String writes = ask(node, "fill");
            System.out.printf(
                    Locale.ROOT,
                    "after the crash, the first write returns %.1f s after the start of the process%n",
                    Long.parseLong(ask(node, writes)) / 1e3);
        } finally {
            Directories.delete(directory);
        }
    }

    /** Starts a node, prints its reports until it answers with a number, and then kills it. */
    private static String ask(ProcessBuilder builder, String question) throws IOException, InterruptedException {
        BenchmarkProcess node = new BenchmarkProcess(builder.start());
        try {
            node.say(question);
            String line = node.hear();
            for (; !line.matches("\\d+"); line = node.hear()) {
                System.out.println(line);
            }
            return line;
        } finally {
            node.kill();
            node.process().waitFor();
        }
    }
}
