package io.muster.testing.mutants;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.scale.Timeouts;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that a script, seed or test kills every mutant, and prints each killer. {@code -Dmuster.mutant=MU13,MU14}
 * selects mutants. The recorded killer runs first to save time; {@code -Dmuster.mutant.remember=true} updates the
 * record.
 */
class MutationGateTest {
    private static final int HUNTERS = 2;
    private static final Path KILLERS = Path.of("src/test/resources/killers.txt");
    private static final Duration LIMIT = Timeouts.minutes(30);

    /** The JVMs that no hunter is using. There is at most one for each hunter. */
    private final Queue<MutantJvm> idle = new ConcurrentLinkedQueue<>();

    @AfterEach
    void endTheJvms() {
        idle.forEach(MutantJvm::close);
    }

    @Test
    @Tag("deep")
    void everyPlantedBugIsDetectedByATestOrSimulation() throws Exception {
        List<Mutant> mutants = chosen();
        Map<String, String> known = killers();
        Map<String, String> killers = new TreeMap<>(byNumber());
        try (ExecutorService hunters = Executors.newFixedThreadPool(HUNTERS)) {
            List<String> coreTests = testsOf("muster-core");
            Map<String, Future<String>> hunts = new TreeMap<>(byNumber());
            for (Mutant mutant : mutants) {
                hunts.put(mutant.id(), hunters.submit(() -> hunt(mutant, where(mutant, known, coreTests))));
            }
            for (Map.Entry<String, Future<String>> hunt : hunts.entrySet()) {
                killers.put(hunt.getKey(), killer(hunt.getValue()));
            }
            for (Future<String> hunt : huntsOfTheOriginal(killers.values(), hunters)) {
                assertEquals("", killer(hunt), "the original was taken for a mutant, so nothing here proves anything");
            }
        }
        mutants.forEach(
                mutant -> System.out.println(mutant.id() + " " + mutant.fault() + " -> " + killers.get(mutant.id())));
        List<String> alive = killers.entrySet().stream()
                .filter(each -> each.getValue().isEmpty())
                .map(Map.Entry::getKey)
                .toList();
        if (Boolean.getBoolean("muster.mutant.remember")) {
            killers.values().removeIf(String::isEmpty);
            killers.forEach((id, killer) -> known.put(id, place(killer)));
            Stream<String> lines = known.entrySet().stream()
                    .map(each -> each.getKey() + " " + rename(each.getValue(), Sources.TESTS::shorten));
            Files.write(KILLERS, lines.toList());
        }
        assertEquals(
                List.of(),
                alive,
                "mutants that nothing notices; repeat it with .ci/test --deep MutationGateTest -Dmuster.mutant="
                        + String.join(",", alive));
    }

    /** Runs in every build, so that a refactoring cannot break the deep profile unnoticed. */
    @Test
    void everyPlantedBugStillAppliesToTheSourceAndEveryListedDetectingTestExists() throws Exception {
        assertAll(catalogue().stream().map(mutant -> () -> {
            assertFalse(mutant.sources().isEmpty(), mutant.id());
            assertDoesNotThrow(mutant::tests);
        }));
        try (URLClassLoader tests = testClasses()) {
            killers()
                    .forEach((id, killer) ->
                            assertTrue(exists(killer, tests), id + " is killed by the missing " + killer));
        }
    }

    private static boolean exists(String killer, ClassLoader tests) {
        String name = killer.substring(killer.indexOf(' ') + 1);
        if (killer.startsWith("script ")) {
            return Files.exists(Path.of("src/test/resources/scripts", name));
        }
        if (killer.startsWith("seed ")) {
            return name.matches("\\d+");
        }
        String[] parts = name.split("[#(]", -1);
        String file = parts[0].replace('.', '/') + ".class";
        try (InputStream other = tests.getResourceAsStream(file);
                InputStream own = MutationGateTest.class.getResourceAsStream("/" + file)) {
            InputStream found = other != null ? other : own;
            // A class file holds the names of its methods as plain text.
            return found != null
                    && (parts.length == 1
                            || new String(found.readAllBytes(), StandardCharsets.ISO_8859_1).contains(parts[1]));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Comparator<String> byNumber() {
        return Comparator.comparingInt(id -> Integer.parseInt(id.substring(2)));
    }

    private static List<Mutant> chosen() throws IOException {
        List<Mutant> all = catalogue();
        String chosen = System.getProperty("muster.mutant", "");
        if (chosen.isEmpty()) {
            return all.stream().filter(MutantSample.configured()::includes).toList();
        }
        List<String> some = List.of(chosen.split(",", -1));
        List<Mutant> found =
                all.stream().filter(mutant -> some.contains(mutant.id())).toList();
        assertEquals(some.size(), found.size(), "muster.mutant=" + chosen + ": each must stand in mutants.txt");
        return found;
    }

    /** Runs each killer against the unmodified code, compiled and loaded like a mutant, where it must pass. */
    private List<Future<String>> huntsOfTheOriginal(Collection<String> killers, ExecutorService hunters)
            throws IOException {
        Mutant.Edit edit = catalogue().getFirst().edits().getFirst();
        Mutant original = new Mutant(
                "MU0",
                "Nothing.",
                List.of(new Mutant.Edit(edit.name(), edit.before(), edit.before())),
                List.of(),
                List.of());
        List<String> places = killers.stream()
                .filter(killer -> !killer.isEmpty())
                .map(MutationGateTest::place)
                .distinct()
                .toList();
        return IntStream.range(0, HUNTERS)
                .mapToObj(part -> IntStream.range(0, places.size())
                        .filter(i -> i % HUNTERS == part)
                        .mapToObj(places::get)
                        .toList())
                .filter(part -> !part.isEmpty())
                .map(part -> hunters.submit(() -> hunt(original, part)))
                .toList();
    }

    private static String place(String killer) {
        return killer.substring(0, killer.indexOf(':'));
    }

    /** Returns the recorded killer of each mutant. */
    private static Map<String, String> killers() throws IOException {
        Map<String, String> killers = new TreeMap<>(byNumber());
        for (String line : Files.readAllLines(KILLERS)) {
            String[] parts = line.split(" ", 2);
            killers.put(parts[0], rename(parts[1], Sources.TESTS::qualify));
        }
        return killers;
    }

    /** Converts the class name of a killer that is a test. The record holds short names, and the runner full ones. */
    private static String rename(String killer, UnaryOperator<String> conversion) {
        return killer.startsWith("test ") ? "test " + conversion.apply(killer.substring(5)) : killer;
    }

    static List<Mutant> catalogue() throws IOException {
        try (InputStream in = MutationGateTest.class.getResourceAsStream("/mutants.txt")) {
            assertNotNull(in);
            return Mutant.parse(new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .toList());
        }
    }

    private static List<String> where(Mutant mutant, Map<String, String> known, List<String> coreTests)
            throws IOException {
        List<String> where = new ArrayList<>(mutant.shows());
        if (!where.isEmpty()) {
            return where;
        }
        if (known.containsKey(mutant.id())) {
            where.add(known.get(mutant.id()));
        }
        where.add("");
        where.addAll(mutant.tests());
        if (mutant.changes("muster-core")) {
            where.addAll(coreTests);
        }
        return where;
    }

    private String hunt(Mutant mutant, List<String> where) throws IOException {
        Map<String, byte[]> mutated = MutantCompiler.compile(mutant);
        MutantJvm jvm = idle.poll();
        if (jvm == null) {
            jvm = new MutantJvm(
                    List.of(), List.of(Sources.testClassesOf("muster-core"), Sources.testClassesOf("muster-node")));
        }
        try {
            return jvm.run(mutated, where, LIMIT);
        } catch (IllegalStateException e) {
            throw new IllegalStateException(mutant.id() + ": " + e.getMessage(), e);
        } finally {
            idle.add(jvm);
        }
    }

    private static String killer(Future<String> hunt) throws Exception {
        try {
            return hunt.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof Exception cause) {
                throw cause;
            }
            throw e;
        }
    }

    private static URLClassLoader testClasses() throws IOException {
        URL core = Sources.testClassesOf("muster-core").toUri().toURL();
        URL node = Sources.testClassesOf("muster-node").toUri().toURL();
        return new URLClassLoader("tests", new URL[] {core, node}, ClassLoader.getPlatformClassLoader());
    }

    private static List<String> testsOf(String module) throws IOException {
        Path classes = Sources.testClassesOf(module);
        try (Stream<Path> files = Files.walk(classes)) {
            return files.map(file -> classes.relativize(file).toString())
                    .filter(name -> name.endsWith("Test.class") && !name.contains("$"))
                    .map(name -> name.substring(0, name.length() - 6).replace('/', '.'))
                    .filter(name -> !name.endsWith("PurityTest"))
                    .sorted()
                    .toList();
        }
    }
}
