package io.muster.testing.script;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * Checks each script's output against its recording. {@code -Dmuster.scripts.update=true} rewrites the recordings for
 * review; expectations must still hold.
 */
class ScriptsTest {
    private static final Path SCRIPTS = Path.of("src/test/resources/scripts");

    private static final String COMMAND = "mvn -q -pl muster-testing -am test -Dtest=ScriptsTest"
            + " -Dsurefire.failIfNoSpecifiedTests=false -Dmuster.script=";

    private static List<Path> files() {
        try (Stream<Path> files = Files.walk(SCRIPTS)) {
            return files.filter(file -> file.toString().endsWith(".script"))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @TestFactory
    Stream<DynamicTest> outputMatchesTheRecording() {
        String only = System.getProperty("muster.script");
        List<Path> chosen = files().stream()
                .filter(file -> only == null || file.endsWith(only))
                .toList();
        assertFalse(chosen.isEmpty(), "muster.script=" + only + ": no such file below " + SCRIPTS);
        return chosen.stream()
                .map(file ->
                        DynamicTest.dynamicTest(String.valueOf(file.getFileName()), file.toUri(), () -> check(file)));
    }

    private static void check(Path file) throws IOException {
        String recorded = Files.readString(file);
        String repeat = "\nrepeat with: " + COMMAND + file.getFileName() + "\n";
        String now = assertDoesNotThrow(Script.parse(SCRIPTS.relativize(file).toString(), recorded)::run, repeat);
        if (Boolean.getBoolean("muster.scripts.update")) {
            Files.writeString(file, now);
        } else {
            assertEquals(
                    recorded, now, file + " answers otherwise; -Dmuster.scripts.update=true records it anew" + repeat);
        }
    }

    @Test
    void theScriptDirectoryIsNotEmpty() {
        assertTrue(files().size() > 35, "scripts found: " + files().size());
    }

    @Test
    void everyScenarioScriptGivesTheSameOutputWhenRunTwice() throws IOException {
        for (Path file : files()) {
            String text = Files.readString(file);
            assertEquals(Script.parse("x", text).run(), Script.parse("x", text).run(), String.valueOf(file));
        }
    }
}
