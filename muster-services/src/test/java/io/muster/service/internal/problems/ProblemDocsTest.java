package io.muster.service.internal.problems;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares the kinds of problems with the manual, the dashboard's copy of it, and the alert rules. */
class ProblemDocsTest {
    private static final Path PAGE = Path.of("../src/site/markdown/problems.md");
    private static final Path COPY = Path.of("src/main/resources/io/muster/service/management/internal/problems.md");

    private static List<String> find(String regex, String text) {
        return Pattern.compile(regex, Pattern.MULTILINE)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    private static List<String> remedies() {
        return Stream.of(ProblemKind.values())
                .map(kind -> kind.inCluster("", "", 1, "").remedy())
                .toList();
    }

    @Test
    void eachKindHasItsRemedyInTheManualAndInTheDashboard() throws IOException {
        String page = Files.readString(PAGE);
        assertEquals(
                remedies(),
                find("^### (.*)", page).stream()
                        .map(title ->
                                "problems.md#" + title.toLowerCase(Locale.ROOT).replace(' ', '-'))
                        .toList());
        assertEquals(page, Files.readString(COPY), "copy " + PAGE + " to " + COPY);
    }

    @Test
    void eachKindHasARuleThatPromtoolSeesFiring() throws IOException {
        String tested = Files.readString(Path.of("../muster-node/src/test/resources/deploy/alerts-test.yaml"));
        Set<String> covered = new TreeSet<>();
        for (String rule :
                Files.readString(Path.of("../config/deploy/alerts.yaml")).split("- alert: ", -1)) {
            List<String> remedy = find("^ +remedy: (.*)", rule);
            find("muster_problems\\{kind=\"(.*?)\"", rule)
                    .forEach(kind -> assertEquals(List.of("problems.md#" + kind), remedy));
            if (tested.contains("alertname=\"" + rule.lines().findFirst().orElseThrow() + "\"")) {
                covered.addAll(remedy);
            }
        }
        assertEquals(new TreeSet<>(remedies()), covered);
    }
}
