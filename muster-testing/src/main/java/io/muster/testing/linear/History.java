package io.muster.testing.linear;

import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * All calls of one run with their outcomes, in any order. The text format has one line per operation; empty lines and
 * lines that start with {@code #} are ignored.
 *
 * <pre>
 * process called returned verb key arguments... -&gt; outcome
 *       3   1000     1450 put  k1  v7           -&gt; ok nil          answered, with nothing
 *       4   1010     1020 get  k1               -&gt; ok v7           answered
 *       5   1015     1030 put  k1  "a value"    -&gt; failed          it never takes effect
 *       6   1017        - put  k1  v9           -&gt; unknown         never returned
 * </pre>
 *
 * <p>Words that consist of letters, digits and {@code . , _ : / + - =} are written unquoted, and anything else as a
 * Java string literal. {@code nil} is the null result; the string "nil" is written in quotes.
 *
 * @param operations all calls
 */
public record History(List<Operation> operations) {
    /** The maximum number of characters in one line of a history that is parsed from text. */
    private static final int LINE_MAX = 64 << 20;

    /** Makes an immutable copy of {@code operations}. */
    public History {
        operations = List.copyOf(operations);
    }

    /**
     * Parses the text format.
     *
     * @param text the history, with one operation per line
     * @return the history
     * @throws IllegalArgumentException if a line is malformed; the message gives its number
     */
    public static History parse(String text) {
        List<Operation> operations = new ArrayList<>();
        int number = 0;
        for (String line : text.lines().toList()) {
            number++;
            add(operations, line, number);
        }
        return new History(operations);
    }

    private static void add(List<Operation> operations, String line, int number) {
        if (line.length() > LINE_MAX) {
            throw new IllegalArgumentException(
                    "line " + number + " of a history has " + line.length() + " characters, more than " + LINE_MAX);
        }
        if (line.isBlank() || line.startsWith("#")) {
            return;
        }
        try {
            operations.add(HistoryText.operation(line));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("line " + number + " of a history: " + e.getMessage(), e);
        }
    }

    /**
     * Reads a file written by {@link #write}.
     *
     * @param file the file
     * @return the history
     * @throws IOException if the file cannot be read
     */
    public static History read(Path file) throws IOException {
        List<Operation> operations = new ArrayList<>();
        try (BufferedReader lines = Files.newBufferedReader(file)) {
            int number = 0;
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                number++;
                add(operations, line, number);
            }
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(file + ": " + e.getMessage(), e);
        }
        return new History(operations);
    }

    /**
     * Writes this history to a text file with one operation per line, replacing any existing file.
     *
     * @param file the file
     * @throws IOException if it cannot be written
     */
    public void write(Path file) throws IOException {
        try (BufferedWriter out = Files.newBufferedWriter(file)) {
            for (Operation each : operations) {
                out.write(each.toString());
                out.write('\n');
            }
        }
    }

    /** Returns this history as text, with one operation per line, in the format that {@code parse} reads. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        for (Operation each : operations) {
            text.append(each).append('\n');
        }
        return text.toString();
    }
}
