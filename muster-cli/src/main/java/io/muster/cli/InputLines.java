package io.muster.cli;

import io.muster.json.Json;
import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Writer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option {@code --from}, which reads JSON Lines into the bodies of requests. */
final class InputLines {
    private static final int BATCH_LINES = 10_000;
    private static final int BATCH_BYTES = 1 << 20;

    /** The longest line that fits into a request. */
    private static final int LINE_MAX = (2 << 20) - 100;

    @Option(names = "--from", paramLabel = "FILE", description = "JSON Lines, such as an export; - for standard input.")
    @Nullable
    Path from;

    static @Nullable Object parse(String where, String text) {
        try {
            return Json.parseExactly(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(where + ": " + e.getMessage(), e);
        }
    }

    /**
     * Writes one line for each request, with an object of inputs by line number, and returns the number of requests.
     *
     * @param wanted selects among the lines of an export; all other lines are inputs
     */
    int split(Predicate<Map<?, ?>> wanted, Writer out) throws IOException {
        Batches batches = new Batches(out);
        Selection selection = new Selection(wanted);
        try (BufferedReader in = open(Objects.requireNonNull(from))) {
            long number = 1;
            for (String text = in.readLine(); text != null; text = in.readLine(), number++) {
                String line = (text.startsWith("\uFEFF") ? text.substring(1) : text).strip();
                if (!line.isEmpty() && selection.takes(parse("line " + number, line))) {
                    batches.add(number, line);
                }
            }
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException(from + " has an unknown encoding: save it as UTF-8 or UTF-16", e);
        }
        batches.end();
        if (selection.unfinished) {
            throw new IllegalArgumentException(
                    from + " is an export without its last line: repeat the export, or remove its first line too");
        } else if (batches.count == 0) {
            throw new IllegalArgumentException(from + " has no line for this bean or collection: check the name");
        }
        return batches.count;
    }

    /** Opens UTF-8, or UTF-16 with a byte order mark, which a redirection in PowerShell writes. */
    private static BufferedReader open(Path file) throws IOException {
        InputStream in = new BufferedInputStream(file.toString().equals("-") ? System.in : Files.newInputStream(file));
        in.mark(1);
        Charset charset = in.read() >= 0xFE ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
        in.reset();
        return new BufferedReader(new InputStreamReader(in, charset.newDecoder()));
    }

    /** Tells inputs from the frame of an export, and from its lines of other sources. */
    private static final class Selection {
        final Predicate<Map<?, ?>> wanted;
        final Set<String> fields = new TreeSet<>();
        boolean unfinished;

        Selection(Predicate<Map<?, ?>> wanted) {
            this.wanted = wanted;
        }

        boolean takes(@Nullable Object tree) {
            if (!(tree instanceof Map<?, ?> line)) {
                return true;
            } else if (line.size() == 1 && Stream.of("export", "end", "error").anyMatch(line::containsKey)) {
                unfinished = !line.containsKey("end");
                return false;
            } else if (Stream.of("bean", "collection", "entity").anyMatch(line::containsKey) && !wanted.test(line)) {
                return false;
            } else if (line.containsKey("field")
                    && fields.add(line.get("field") + " in " + line.get("group"))
                    && fields.size() > 1) {
                throw new IllegalArgumentException(
                        "the lines are of several fields, " + fields + ": choose one with --field or --group");
            }
            return true;
        }
    }

    private static final class Batches {
        final Writer out;
        int count;
        int lines;
        int bytes;

        Batches(Writer out) {
            this.out = out;
        }

        void add(long number, String line) throws IOException {
            int size = line.getBytes(StandardCharsets.UTF_8).length;
            if (size > LINE_MAX) {
                throw new IllegalArgumentException(
                        "line " + number + " has more than " + LINE_MAX + " bytes: write it through the application");
            } else if (lines == BATCH_LINES || bytes + size > BATCH_BYTES) {
                end();
            }
            out.write((lines++ == 0 ? "{\"" : ",\"") + number + "\":" + line);
            bytes += size;
        }

        void end() throws IOException {
            if (lines > 0) {
                out.write("}\n");
                count++;
            }
            lines = 0;
            bytes = 0;
        }
    }
}
