package io.muster.example;

import static org.junit.jupiter.api.Assertions.fail;

import io.muster.testing.scale.Timeouts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs other programs with a time limit, and with their output in a file. */
final class Commands {
    private static final long MINUTES_MAX = Timeouts.scale(15);
    private static final int SHOWN_CHARS = 6_000;

    private Commands() {}

    /** Fails the test, with the end of the output, unless the command succeeds. */
    static void require(Path directory, Path log, List<String> command) throws IOException, InterruptedException {
        if (!succeeds(directory, log, command)) {
            String output = new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
            fail(command.getFirst() + " failed or took over " + MINUTES_MAX + " minutes. " + log + " ends with:\n"
                    + output.substring(Math.max(0, output.length() - SHOWN_CHARS)));
        }
    }

    static boolean succeeds(Path directory, Path log, List<String> command) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        Process process = builder.start();
        try {
            return process.waitFor(MINUTES_MAX, TimeUnit.MINUTES) && process.exitValue() == 0;
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }
}
