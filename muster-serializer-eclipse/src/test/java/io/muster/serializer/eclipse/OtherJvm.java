package io.muster.serializer.eclipse;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.scale.Timeouts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs a program in a JVM of its own, without flags that open the JDK. */
final class OtherJvm {
    private OtherJvm() {}

    /** Returns the exit code and, after a blank, the output. Classes in the directory come first. */
    static String run(Path directory, Class<?> program, String... args) throws IOException, InterruptedException {
        String home = System.getProperty("java.home");
        return run(directory, home, List.of(), program, args);
    }

    /** Like the other method, on a given JDK and with options. */
    static String run(Path directory, String home, List<String> options, Class<?> program, String... args)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(home, "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                directory + File.pathSeparator + System.getProperty("java.class.path"),
                program.getName()));
        command.addAll(1, options);
        command.addAll(List.of(args));
        Path output = Files.createTempFile(directory, "output", ".txt");
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertTrue(process.waitFor(Timeouts.scale(5), TimeUnit.MINUTES), "the program has not ended");
            return process.exitValue() + " " + Files.readString(output);
        } finally {
            process.destroyForcibly();
        }
    }
}
