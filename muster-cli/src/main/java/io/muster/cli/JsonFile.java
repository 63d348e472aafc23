package io.muster.cli;

import io.muster.json.Json;
import io.muster.platform.TextFiles;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Reads the JSON values of a file one by one, however they are indented. No value is held beyond a length. */
final class JsonFile implements Closeable {
    /** The longest value that fits into a request. */
    static final int VALUE_MAX = (2 << 20) - 100;

    private static final char BYTE_ORDER_MARK = 0xFEFF;

    private final Reader in;
    private final char[] buffer = new char[64 << 10];
    private int at;
    private int end;
    private long line = 1;

    /** Opens UTF-8, or UTF-16 with a byte order mark, as PowerShell writes it. The name {@code -} is standard input. */
    JsonFile(Path file) throws IOException {
        InputStream bytes =
                new BufferedInputStream(file.toString().equals("-") ? System.in : Files.newInputStream(file));
        bytes.mark(2);
        byte[] head = bytes.readNBytes(2);
        bytes.reset();
        in = new InputStreamReader(bytes, TextFiles.charsetOf(head).newDecoder());
    }

    /** Parses JSON, and names its place in a refusal. */
    static @Nullable Object parse(String where, String text) {
        try {
            return Json.parseExactly(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(where + ": " + e.getMessage(), e);
        }
    }

    /** Returns the number of the line that is being read. */
    long line() {
        return line;
    }

    private int peekRaw() throws IOException {
        if (at == end) {
            at = 0;
            end = Math.max(0, in.read(buffer));
        }
        if (at < end && buffer[at] == 0) {
            // JSON has no such character, but other encodings look like this in UTF-8.
            throw new CharacterCodingException();
        }
        return at < end ? buffer[at] : -1;
    }

    private char take() {
        line += buffer[at] == '\n' ? 1 : 0;
        return buffer[at++];
    }

    /** Skips white space, and returns the next character without reading it, or -1 at the end. */
    int peek() throws IOException {
        while (peekRaw() == BYTE_ORDER_MARK || Character.isWhitespace(peekRaw())) {
            take();
        }
        return peekRaw();
    }

    /** Reads a character if it is next, and returns whether it was. */
    boolean skips(char wanted) throws IOException {
        return peek() == wanted && take() == wanted;
    }

    void expect(char wanted) throws IOException {
        if (!skips(wanted)) {
            throw new IllegalArgumentException("line " + line + ": expected '" + wanted + "'. Correct the JSON");
        }
    }

    /** Reads one value. */
    String value() throws IOException {
        peek();
        return rest(new StringBuilder(), 0, null);
    }

    /**
     * Reads to the end of a value, with a space in place of each run of white space outside its strings.
     *
     * @param text the part that has been read, within {@code open} brackets
     * @param stop if not null, a member of the outermost object, before whose value the text ends with a colon
     */
    String rest(StringBuilder text, int open, @Nullable String stop) throws IOException {
        long first = line;
        int depth = open;
        do {
            int next = peekRaw();
            if (next < 0) {
                throw new IllegalArgumentException("line " + first + ": the JSON is unfinished. Complete it");
            } else if (Character.isWhitespace(next)) {
                peek();
                text.append(' ');
            } else if (next == '"') {
                string(text, first);
            } else if (next == ':' && depth == 1 && stop != null && endsWith(text, stop)) {
                return text.append(take()).toString();
            } else {
                depth += next == '{' || next == '[' ? 1 : next == '}' || next == ']' ? -1 : 0;
                append(text, first);
            }
        } while (depth > 0 || (depth == 0 && isBare(text.charAt(text.length() - 1)) && isBare(peekRaw())));
        return text.toString();
    }

    private static boolean endsWith(StringBuilder text, String name) {
        return text.substring(Math.max(0, text.length() - name.length() - 3))
                .stripTrailing()
                .endsWith('"' + name + '"');
    }

    private static boolean isBare(int character) {
        return character > ' ' && "\"{}[],:".indexOf(character) < 0;
    }

    private void string(StringBuilder text, long first) throws IOException {
        append(text, first);
        for (boolean escaped = false; peekRaw() >= 0 && peekRaw() != '\n'; ) {
            char next = append(text, first);
            if (next == '"' && !escaped) {
                return;
            }
            escaped = next == '\\' && !escaped;
        }
        throw new IllegalArgumentException("line " + line + ": a string is unfinished. Complete it");
    }

    private char append(StringBuilder text, long first) {
        if (text.length() > VALUE_MAX) {
            throw tooLong(first);
        }
        char next = take();
        text.append(next);
        return next;
    }

    static IllegalArgumentException tooLong(long line) {
        return new IllegalArgumentException(
                "line " + line + " has more than " + VALUE_MAX + " bytes: write it through the application");
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
