package io.muster.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class HistorySearchTest {
    @TempDir
    Path directory;

    private static void call(TestCluster cluster, String item, int amount, String key) {
        cluster.muster(
                "beans",
                "call",
                "Customers",
                "apply",
                "[{\"item\":\"" + item + "\",\"amount\":" + amount + "}]",
                "--idempotency-key",
                key);
    }

    /** Returns the rows of a search, without the heading. */
    private static List<String> history(TestCluster cluster, String... options) {
        return cluster.muster(Stream.concat(Stream.of("beans", "history", "Customers"), Stream.of(options))
                        .toArray(String[]::new))
                .lines()
                .skip(1)
                .toList();
    }

    @Test
    void aKeyMatchesWholeValuesAndARepeatIsMarkedAcrossPages() {
        try (TestCluster cluster = new TestCluster(directory, "n1")) {
            var _ = DataVerbsTest.start(cluster);
            call(cluster, "acct-42", 7, "first");
            call(cluster, "acct-4298", 77, "other");
            call(cluster, "acct-42", 7, "first");
            assertEquals(3, history(cluster, "--text", "acct-42").size());
            for (String key : List.of("acct-42", "\"acct-42\"", "7", "{\"amount\":7,\"item\":\"acct-42\"}")) {
                assertEquals(
                        List.of(true, false),
                        history(cluster, "--key", key).stream()
                                .map(row -> row.contains("(repeats "))
                                .toList(),
                        key);
            }
            String first = history(cluster).getLast().split(" ", 2)[0];
            assertTrue(history(cluster, "--limit", "1").getFirst().contains("(repeats " + first + ")"));
        }
    }

    @Test
    void anEmptySearchSaysWhereTheLogBegins() {
        try (TestCluster cluster = new TestCluster(directory, "n1")) {
            cluster.deploy("n1", new Customers(), "muster.release", "off");
            cluster.awaitReady();
            cluster.on("n1").add("early", 1);
            cluster.muster("compact");
            String note = cluster.muster(0, "beans", "history", "Customers", "--key", "early")
                    .err();
            assertTrue(note.matches("(?s).*has the whole log from index (?!1\\b)\\d+.*ask another member.*"), note);
        }
    }
}
