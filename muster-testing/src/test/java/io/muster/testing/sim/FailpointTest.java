package io.muster.testing.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FailpointTest {
    private static final Pattern NAME = Pattern.compile("`([A-Z_]+)`");

    @Test
    void theManualListsEachFailpointExactlyOnce() throws IOException {
        String page = Files.readString(Path.of("../src/site/markdown/simulation.md"));
        int from = page.indexOf("| Before | Failpoints |");
        List<String> named = NAME.matcher(page.substring(from, page.indexOf("\n\n", from)))
                .results()
                .map(MatchResult::group)
                .map(name -> name.replace("`", ""))
                .sorted()
                .toList();
        assertEquals(Stream.of(Failpoint.values()).map(Enum::name).sorted().toList(), named);
    }
}
