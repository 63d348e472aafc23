package io.muster.cdi.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Keeps an error code from getting a second meaning. A test cannot compare meanings, so it stops the two ways in
 * which one arrives: a second entry in the manual, and a further place in the sources that reuses a number.
 */
@Tag("slow")
class ErrorCodeTest {
    private static final Path PLACES = Checkout.ROOT.resolve("muster-cdi/src/test/resources/error-code-places.txt");
    private static final Pattern ENTRY =
            Pattern.compile("(?m)^(?:## MUSTER-|\\| MUSTER-|\\| (?=1\\d{3}( W)? \\|))(\\d{4}) ");
    private static final Pattern COMMENT = Pattern.compile("(?m)^\\s*(/?\\*|//).*$");
    /** A code in a text, or the number of a deployment problem as an argument or as the result of a case. */
    private static final Pattern USE =
            Pattern.compile("(?<=MUSTER-)\\d{4}|(?<=[(,?:>]\\s{0,40})1[0-6]\\d\\d(?=[,;]| :)");

    @Test
    void theManualExplainsEachCodeOnce() throws IOException {
        Set<String> twice = new TreeSet<>();
        Set<String> seen = new TreeSet<>();
        for (String code : entries()) {
            if (!seen.add(code)) {
                twice.add(code);
            }
        }
        // Released codes do not change, so 1680 keeps both of its meanings.
        assertEquals(Set.of("1680"), twice);
    }

    @Test
    void noCodeIsReportedFromAnUnreviewedPlace() throws IOException {
        Map<String, Integer> reviewed = Files.readAllLines(PLACES).stream()
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.split(" ", -1))
                .collect(Collectors.toMap(fields -> fields[0], fields -> Integer.parseInt(fields[1])));
        Map<String, List<String>> places = places();
        assertTrue(places.size() > 250, places.keySet()::toString);
        List<String> reused = new ArrayList<>();
        places.forEach((code, files) -> {
            if (files.size() > reviewed.getOrDefault(code, 1)) {
                reused.add(code + " " + files.size() + " " + files);
            }
        });
        assertEquals(
                "",
                String.join("\n", reused),
                "Give a new meaning a new code. If the manual's entry fits the new place, raise its count in "
                        + PLACES);
    }

    private static List<String> entries() throws IOException {
        Path manual = Checkout.ROOT.resolve("src/site/markdown");
        String text = Files.readString(manual.resolve("errors.md"))
                + Files.readString(manual.resolve("reference/deployment-problems.md"));
        return ENTRY.matcher(text).results().map(entry -> entry.group(2)).toList();
    }

    /** Returns the name of a file for each use of a code in the libraries. */
    private static Map<String, List<String>> places() throws IOException {
        Set<String> codes = new TreeSet<>(entries());
        // As a plain number, this one is a thousand.
        codes.remove("1000");
        Map<String, List<String>> places = new TreeMap<>();
        for (String module :
                List.of("core", "node", "services", "cdi", "cli", "mvstore", "temporal", "serializer-eclipse")) {
            try (Stream<Path> files = Files.walk(Checkout.ROOT.resolve("muster-" + module + "/src/main/java"))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    String source = COMMENT.matcher(Files.readString(file)).replaceAll("");
                    USE.matcher(source)
                            .results()
                            .filter(use -> codes.contains(use.group()) || source.startsWith("-", use.start() - 1))
                            .forEach(use -> places.computeIfAbsent(use.group(), code -> new ArrayList<>())
                                    .add(file.getFileName().toString()));
                }
            }
        }
        return places;
    }
}
