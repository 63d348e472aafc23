package io.muster.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.Writer;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class VerbGroupsTest {
    private static String output(String... arguments) {
        TestCluster.Result result = TestCluster.run(Map.of(), arguments);
        assertEquals(0, result.code(), result::toString);
        return result.out();
    }

    /** Returns the first word of each row that is indented like a verb or a subject. */
    private static List<String> rows(String text) {
        return Pattern.compile("(?m)^ {2}([a-z][a-z-]*)")
                .matcher(text)
                .results()
                .map(row -> row.group(1))
                .toList();
    }

    @Test
    void theHelpFitsOneScreenAndBeginsWithStatus() {
        String help = output("--help");
        assertTrue(help.lines().count() <= 50, help.lines().count() + " lines:\n" + help);
        assertTrue(help.lines().allMatch(line -> line.length() <= 80), help);
        assertEquals("status", rows(help).getFirst(), help);
        assertEquals(help, output("help"));
    }

    @Test
    void theSubjectsOfTheHelpLeadToEachVerbOnce() {
        String help = output("--help");
        int heading = help.indexOf("muster help SUBJECT");
        assertFalse(heading < 0, help);
        List<String> subjects = rows(help.substring(heading));
        assertEquals("dangerous", subjects.getLast());
        PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
        assertEquals(
                MusterCli.commandLine(Map.of(), nowhere, nowhere).getSubcommands().values().stream()
                        .map(verb -> verb.getCommandName())
                        .distinct()
                        .sorted()
                        .toList(),
                subjects.stream()
                        .flatMap(subject -> rows(output("help", subject)).stream())
                        .sorted()
                        .toList());
    }

    @Test
    void helpAlsoTakesAVerb() {
        assertEquals(output("members", "--help"), output("help", "members"));
        assertEquals(output("members", "add", "--help"), output("help", "members", "add"));
    }

    @Test
    void anUnknownSubjectIsRefusedWithTheKnownOnes() {
        TestCluster.Result result = TestCluster.run(Map.of(), "help", "jbos");
        assertEquals(MusterCli.USAGE, result.code());
        assertTrue(result.err().contains("'jbos'") && result.err().contains("look, work"), result::toString);
    }
}
