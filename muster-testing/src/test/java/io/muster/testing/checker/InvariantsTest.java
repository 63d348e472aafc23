package io.muster.testing.checker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Each invariant has exactly one checker class, and the table in the documentation names that class. */
class InvariantsTest {
    private static final Path SOURCES = Path.of("src/main/java/io/muster/testing");
    private static final Path PAGE = Path.of("../src/site/markdown/invariants.md");
    private static final Pattern ID = Pattern.compile("public String id\\(\\) \\{\\s+return \"([A-Z]+\\d+)\";");
    private static final Pattern ROW = Pattern.compile("\\| ([A-Z]+\\d+) \\| `(\\w+)` \\| [^|]+ \\|[^|]*\\|");
    /** The number of invariants of each kind; K9 is the only one of its kind. */
    private static final Map<String, Integer> CATALOGUE = Map.of("S", 24, "RD", 6, "E", 8, "O", 10, "L", 9);

    private static Set<String> catalogue() {
        TreeSet<String> ids = new TreeSet<>();
        CATALOGUE.forEach((kind, count) -> IntStream.rangeClosed(1, count).forEach(number -> ids.add(kind + number)));
        ids.add("K9");
        return ids;
    }

    /** Returns the names of the checker classes, by invariant id. */
    private static Map<String, List<String>> classes() throws IOException {
        Map<String, List<String>> found = new TreeMap<>();
        try (Stream<Path> files = Files.list(SOURCES.resolve("checker"))) {
            for (Path file : files.sorted().toList()) {
                Matcher id = ID.matcher(Files.readString(file));
                if (id.find()) {
                    String name = file.getFileName().toString().replace(".java", "");
                    found.computeIfAbsent(id.group(1), key -> new ArrayList<>()).add(name);
                }
            }
        }
        return found;
    }

    /** Returns the documented class of each invariant. */
    private static Map<String, String> table() throws IOException {
        Map<String, String> rows = new LinkedHashMap<>();
        for (String line : Files.readAllLines(PAGE)) {
            Matcher row = ROW.matcher(line);
            if (row.matches()) {
                assertEquals(null, rows.put(row.group(1), row.group(2)), row.group(1) + " has two rows in " + PAGE);
            }
        }
        return rows;
    }

    @Test
    void eachInvariantHasExactlyOneCheckerClass() throws IOException {
        Map<String, List<String>> classes = classes();
        List<String> wrong = new ArrayList<>();
        for (String id : catalogue()) {
            int count = classes.getOrDefault(id, List.of()).size();
            if (count != 1) {
                wrong.add(id + " has the classes " + classes.get(id));
            }
        }
        TreeSet<String> unknown = new TreeSet<>(classes.keySet());
        unknown.removeAll(catalogue());
        unknown.forEach(id -> wrong.add(id + " is not a known invariant"));
        assertEquals(List.of(), wrong);
    }

    @Test
    void theManualNamesTheCheckerOfEachInvariant() throws IOException {
        Map<String, String> expected = new TreeMap<>();
        classes().forEach((id, names) -> expected.put(id, names.getFirst()));
        assertEquals(expected, new TreeMap<>(table()));
    }

    /** A checker proves nothing unless a test shows that it can fail. */
    @Test
    void eachInvariantHasATestThatViolatesIt() throws IOException {
        StringBuilder all = new StringBuilder();
        try (Stream<Path> files = Files.list(Path.of("src/test/java/io/muster/testing/checker"))) {
            for (Path file : files.toList()) {
                all.append(Files.readString(file));
            }
        }
        List<String> unseen = classes().keySet().stream()
                // A liveness goal throws nothing, so its test is found by its tag.
                .filter(id -> !Pattern.compile("breaks\\(\\s*\"" + id + "\"|@Tag\\(\"" + id + "\"")
                        .matcher(all)
                        .find())
                .toList();
        assertEquals(List.of(), unseen);
    }

    @Test
    void everyInvariantCheckerClassIsInstantiatedSomewhereInTheSources() throws IOException {
        StringBuilder all = new StringBuilder();
        try (Stream<Path> files = Files.walk(SOURCES)) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".java")).toList()) {
                all.append(Files.readString(file));
            }
        }
        for (List<String> names : classes().values()) {
            assertTrue(all.indexOf("new " + names.getFirst() + "(") >= 0, "no code instantiates " + names.getFirst());
        }
    }
}
