package io.muster.cdi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Finds packages that depend on each other, in the main sources of all modules. Class files would hide the constants
 * that the compiler has inlined.
 */
@Tag("slow")
class PackageCirclesTest {
    /** The dependencies that close a circle and must stay, with their reasons. */
    private static final Map<String, String> FORCED = Map.of(
            "io.muster.spi -> io.muster", "API: CommandHandler takes an ApplyContext; MusterNode takes handlers",
            "io.muster.read -> io.muster", "API: ReadOptions has a Consistency; Group takes ReadOptions",
            "io.muster.config -> io.muster", "API: MusterConfig.read calls the parser, which builds it");

    private static final Pattern NOT_CODE =
            Pattern.compile("(?s)/\\*.*?\\*/|//[^\\n]*|\"\"\".*?\"\"\"|'(?:\\\\.|[^'\\\\])'|\"(?:\\\\.|[^\"\\\\])*+\"");
    private static final Pattern TYPE = Pattern.compile("\\b(io\\.muster(?:\\.[a-z]\\w*)*)\\.[A-Z]");

    /** The packages that the code of each package names. */
    private static final Map<String, Set<String>> USES = new TreeMap<>();

    @BeforeAll
    static void readSources() throws IOException {
        List<Path> roots;
        try (Stream<Path> modules = Files.list(Path.of(".."))) {
            roots = modules.map(module -> module.resolve("src/main/java"))
                    .filter(Files::isDirectory)
                    .toList();
        }
        for (Path root : roots) {
            try (Stream<Path> files = Files.walk(root)) {
                for (Path file :
                        files.filter(each -> each.toString().endsWith(".java")).toList()) {
                    String own = root.relativize(file.getParent()).toString().replaceAll("[/\\\\]", ".");
                    Set<String> used = USES.computeIfAbsent(own, name -> new TreeSet<>());
                    TYPE.matcher(NOT_CODE.matcher(Files.readString(file)).replaceAll(""))
                            .results()
                            .forEach(type -> used.add(type.group(1)));
                }
            }
        }
        assertTrue(USES.keySet().containsAll(List.of("io.muster.raft", "io.muster.temporal", "io.muster.cli")));
    }

    @Test
    void onlyThePublicApiClosesCircles() {
        assertEquals(Set.of(), circles(name -> name, FORCED.keySet()));
    }

    /** Each service counts as one unit with its API and its internal packages. */
    @Test
    void noTwoServicesDependOnEachOther() {
        assertEquals(
                Set.of(),
                circles(name -> name.replaceFirst("^(io\\.muster\\.service\\.\\w+)\\..*", "$1"), FORCED.keySet()));
    }

    @Test
    void eachForcedDependencyStillClosesACircle() {
        Set<String> all = circles(name -> name, Set.of());
        FORCED.forEach((edge, reason) -> assertTrue(all.contains(edge), edge + " is in no circle: " + reason));
    }

    /** Returns the dependencies between units that lie on a circle, after leaving out some. */
    private static Set<String> circles(UnaryOperator<String> unit, Set<String> ignored) {
        Map<String, Set<String>> graph = new TreeMap<>();
        USES.forEach((from, used) -> used.stream()
                .filter(to -> !ignored.contains(from + " -> " + to))
                .map(unit)
                .filter(to -> !to.equals(unit.apply(from)))
                .forEach(graph.computeIfAbsent(unit.apply(from), name -> new TreeSet<>())::add));
        return graph.keySet().stream()
                .flatMap(from -> graph.get(from).stream()
                        .filter(to -> reachable(graph, to).contains(from))
                        .map(to -> from + " -> " + to))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Set<String> reachable(Map<String, Set<String>> graph, String start) {
        Set<String> seen = new TreeSet<>();
        for (Deque<String> open = new ArrayDeque<>(List.of(start)); !open.isEmpty(); ) {
            graph.getOrDefault(open.remove(), Set.of()).stream()
                    .filter(seen::add)
                    .forEach(open::add);
        }
        return seen;
    }
}
