package io.muster.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the program {@code limits} with default settings and a small heap on the previous release and on this build.
 * What the release has accepted or kept without running out of memory, this build must accept and keep too.
 *
 * <p>Each run offers less than the heap budget.
 */
@Tag("deep")
class ReleasedLimitsIT {
    private static final String CURRENT = "current";
    private static final Map<String, Path> JARS = new TreeMap<>();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @BeforeAll
    static void build(@TempDir Path sources) throws IOException, InterruptedException {
        ReleasedProgram.copyMain(Path.of("src/test/resources/programs/limits"), sources);
        ReleasedProgram program = ReleasedProgram.compile(sources);
        JARS.put(CURRENT, program.jar(CURRENT, "limits.Main"));
        JARS.put(
                Releases.PREVIOUS,
                program.jar(Releases.PREVIOUS, "limits.Main", ReleasedExample.jar(Releases.PREVIOUS)));
    }

    /**
     * The steps offer MiB of a kind. A little of each kind comes before and after them, which they must neither evict
     * nor shut out. The wait outlasts the minute for which every result stays.
     */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "MAP_ENTRY=130",
                "UNREAD_MESSAGE=120",
                "RETAINED_MESSAGE=40 HANDLED_MESSAGE=80",
                "DELAYED_JOB=90 FAILURE=40",
                "ENTITY_STATE=80",
                "KEYED_WRITE=70 KEYED_CALL=20",
                "EACH=3 RESULT=60 WAIT=62"
            })
    void thisBuildAcceptsAndKeepsWhatAReleaseDid(String steps) throws Exception {
        Map<String, Future<Map<String, Integer>>> runs = new TreeMap<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            JARS.keySet().forEach(version -> runs.put(version, threads.submit(() -> run(version, steps))));
        }
        Map<String, Integer> current = runs.get(CURRENT).get();
        List<String> losses = new ArrayList<>();
        Map<String, Integer> released = runs.get(Releases.PREVIOUS).get();
        released.forEach((what, count) -> {
            if (current.getOrDefault(what, 0) < count) {
                losses.add(what + ": " + count + " by the release, now " + current.getOrDefault(what, 0));
            }
        });
        assertFalse(current.isEmpty(), "this build has run out of memory; see " + directory);
        assertFalse(released.isEmpty(), "the release has run out of memory: offer less");
        assertEquals(List.of(), losses, steps);
    }

    /** Returns the program's counts, or none if it has run out of memory. */
    private Map<String, Integer> run(String version, String steps) throws IOException, InterruptedException {
        Path home = Files.createDirectory(directory.resolve(version));
        Path log = home.resolve("output.log");
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(
                List.of("-Xmx358m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:+ExitOnOutOfMemoryError"));
        command.addAll(List.of("-jar", JARS.get(version).toString()));
        command.addAll(List.of(("EACH=1 " + steps + " EACH=1").split(" ")));
        Map<String, Integer> counts = new TreeMap<>();
        if (Commands.succeeds(home, log, command)) {
            for (String line : Files.readAllLines(home.resolve("counts"))) {
                String[] parts = line.split("=", 2);
                counts.put(parts[0], Integer.valueOf(parts[1]));
            }
        } else {
            assertTrue(Files.readString(log).contains("OutOfMemoryError"), "the program has failed; see " + log);
        }
        System.out.println(steps + " on " + version + ": " + counts);
        return counts;
    }
}
