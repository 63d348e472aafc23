package io.muster.lite;

import static io.muster.lite.DeploymentMessages.assertNamesHold;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.cdi.Replicated;
import io.muster.testing.scale.Timeouts;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The list of safe calls is true in JVMs that differ in their orders, identity hashes, zones and locales. */
@Tag("slow")
class SafeCallsTest {
    private static final int JVMS_MAX = 12;

    @Test
    void theCheckReportsExactlyTheProbesThatDiffer() {
        assertNamesHold(JdkProbes.class);
    }

    @Test
    void onlyWhatIsReportedDiffersBetweenJvms(@TempDir Path directory) throws Exception {
        Set<String> reported = Stream.of(JdkProbes.class.getMethods())
                .filter(each -> each.isAnnotationPresent(Replicated.class))
                .map(Method::getName)
                .filter(name -> name.startsWith("warning"))
                .collect(Collectors.toCollection(TreeSet::new));
        List<String> first = run(directory, 0, "UTC", "en", "US");
        assertTrue(first.size() > 2_000, () -> first.size() + " calls");
        Set<String> differing = new TreeSet<>();
        // Two JVMs can agree on an order by chance.
        for (int jvm = 1; jvm < JVMS_MAX && !differing.containsAll(reported); jvm++) {
            Set<String> other = new TreeSet<>(run(directory, jvm, "Asia/Kathmandu", "tr", "TR"));
            first.stream().filter(line -> !other.contains(line)).forEach(line -> differing.add(line.split(" ", 2)[0]));
        }
        assertEquals(
                List.of(),
                differing.stream().filter(each -> !reported.contains(each)).toList());
        assertEquals(
                List.of(),
                reported.stream().filter(each -> !differing.contains(each)).toList());
    }

    private static List<String> run(Path directory, int number, String zone, String language, String country)
            throws Exception {
        Path outcomes = directory.resolve("outcomes" + number);
        Path log = directory.resolve("log" + number);
        Process jvm = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx256m",
                        "-XX:TieredStopAtLevel=1",
                        "-Duser.timezone=" + zone,
                        "-Duser.language=" + language,
                        "-Duser.country=" + country,
                        "-cp",
                        System.getProperty("java.class.path"),
                        SafeCalls.class.getName(),
                        outcomes.toString(),
                        "" + 101 * number)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertTrue(jvm.waitFor(Timeouts.scale(5), TimeUnit.MINUTES) && jvm.exitValue() == 0, Files.readString(log));
        } finally {
            jvm.destroyForcibly();
        }
        return Files.readAllLines(outcomes);
    }
}
