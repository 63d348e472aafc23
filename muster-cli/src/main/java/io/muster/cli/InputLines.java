package io.muster.cli;

import io.muster.codec.view.ExportLine;
import io.muster.json.DeepJson;
import io.muster.json.Json;
import io.muster.platform.FileRetries;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.DoubleConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The entries of a file, as the bodies of requests. Each body is an object of entries by line number. The bodies wait
 * in a temporary file, because they are checked before they are written, and a pipe can be read only once.
 */
final class InputLines implements Closeable {
    private static final int BATCH_LINES = 10_000;
    private static final int BATCH_BYTES = 1 << 20;

    /** A node writes to each collection of a request in turn. */
    private static final int BATCH_SOURCES = 200;

    private final Path batches;
    private final boolean merges;
    private final Predicate<Map<?, ?>> wanted;
    private final @Nullable String collection;
    private final Map<Object, Object> types = new HashMap<>();
    private final Map<String, Position> positions = new HashMap<>();
    private final Set<String> sources = new HashSet<>();
    private boolean unfinished;
    private boolean selection;
    private boolean framed;
    private boolean whole;
    private long elementsHash;
    private long deleted;
    private @Nullable String incompleteList;
    private long number;
    private int count;
    private int lines;
    private int bytes;

    /** The last position that the file has given an element of a list, and the index that it has got. */
    private record Position(long given, long index) {}

    /** Sends one body, which has a number from 1. */
    interface Sender {
        void send(int number, String body) throws InterruptedException;
    }

    /**
     * Creates an empty sequence of bodies.
     *
     * @param wanted selects among the entries that name their bean, collection or entity type
     * @param merges whether the entries are merged into data; otherwise they are the arguments of a write
     * @param collection the collection of the entries that name no destination, or null
     */
    private InputLines(Predicate<Map<?, ?>> wanted, boolean merges, @Nullable String collection) throws IOException {
        this.batches = Files.createTempFile("muster-", ".jsonl.tmp");
        this.batches.toFile().deleteOnExit();
        this.wanted = wanted;
        this.merges = merges;
        this.collection = collection;
    }

    /** Reads all entries for an import. */
    static InputLines ofImport(CommonOptions cli, Path file) throws IOException {
        return read(cli, file, new InputLines(_ -> true, true, null));
    }

    /** Reads the entries of one collection for an import. */
    static InputLines ofCollection(CommonOptions cli, Path file, String name) throws IOException {
        return read(cli, file, new InputLines(entry -> name.equals(entry.get("collection")), true, name));
    }

    /** Reads the wanted entries as the arguments of a write. */
    static InputLines ofArguments(CommonOptions cli, Path file, Predicate<Map<?, ?>> wanted) throws IOException {
        return read(cli, file, new InputLines(wanted, false, null));
    }

    /** Reads a file, or standard input for {@code -}. */
    private static InputLines read(CommonOptions cli, Path file, InputLines lines) throws IOException {
        try (JsonFile in = new JsonFile(file);
                Writer out = Files.newBufferedWriter(lines.batches)) {
            new EntryReader(in, (bean, field) -> typeOf(cli, bean, field), (line, entry) -> lines.add(line, entry, out))
                    .read(!lines.merges);
            lines.endBatch(out);
            if (lines.unfinished) {
                throw new IllegalArgumentException(
                        file + " is an export without its last line: repeat the export, or remove its first line too");
            } else if (lines.count == 0 && (!lines.merges || lines.collection != null)) {
                throw new IllegalArgumentException(file + " has no line for this bean or collection: check the name");
            }
            return lines;
        } catch (CharacterCodingException e) {
            lines.close();
            throw new IllegalArgumentException(
                    file + " has an unknown encoding: save it as UTF-8, or as UTF-16 with a byte order mark", e);
        } catch (IOException | RuntimeException e) {
            lines.close();
            throw e;
        }
    }

    private static String typeOf(CommonOptions cli, String bean, String field) {
        return cli.client().beanOperations().list().stream()
                .filter(each -> each.name().equals(bean))
                .flatMap(each -> each.fields().stream())
                .filter(each -> each.name().equals(field))
                .map(each -> each.type())
                .findFirst()
                .orElse("");
    }

    /** Names the field, collection or entity type of an entry. */
    static String sourceOf(Map<?, ?> entry) {
        String name = Stream.of("bean", "field", "collection", "entity")
                .filter(entry::containsKey)
                .map(each -> String.valueOf(entry.get(each)))
                .collect(Collectors.joining("."));
        String kind = entry.containsKey("collection") ? "collection " : entry.containsKey("entity") ? "entity " : "";
        return kind
                + name
                + (Objects.toString(entry.get("group"), "default").equals("default")
                        ? ""
                        : " in " + entry.get("group"));
    }

    private void add(long line, @Nullable Object tree, Writer out) throws IOException {
        Object entry = tree;
        if (tree instanceof Map<?, ?> given) {
            if (given.size() == 1 && Stream.of("export", "end", "error").anyMatch(given::containsKey)) {
                onFrame(line, given);
                return;
            }
            deleted--;
            if (Stream.of("bean", "collection", "entity").anyMatch(given::containsKey) && !wanted.test(given)) {
                return;
            }
            entry = merges ? completed(line, given) : given;
            if (sources.add(sourceOf(given)) && sources.size() > BATCH_SOURCES) {
                endBatch(out);
            }
        }
        String text = Json.write(entry);
        try {
            ExportLine.checkDepth(entry, DeepJson.depth(text));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("line " + line + ": " + e.getMessage(), e);
        }
        int size = text.getBytes(StandardCharsets.UTF_8).length;
        if (size > JsonFile.VALUE_MAX) {
            throw JsonFile.tooLong(line);
        } else if (lines == BATCH_LINES || bytes + size > BATCH_BYTES) {
            endBatch(out);
        }
        // Several entries on one line count as further lines.
        number = Math.max(number + 1, line);
        out.write((lines++ == 0 ? "{\"" : ",\"") + number + "\":" + text);
        bytes += size;
    }

    private void onFrame(long at, Map<?, ?> line) {
        if (unfinished && line.containsKey("export")) {
            throw new IllegalArgumentException("line " + at + ": the export before this line lacks its last line."
                    + " Repeat that export, or remove its first line too");
        }
        unfinished = !line.containsKey("end");
        if (line.get("export") instanceof Map<?, ?> head) {
            // A rewind that selects lines cannot tell their number in advance.
            selection = !head.containsKey("entries");
            whole |= head.containsKey("whole");
            if (head.get("entries") instanceof Long entries) {
                framed = true;
                deleted += entries;
            }
            types.putAll(head.get("collections") instanceof Map<?, ?> known ? known : Map.of());
        }
    }

    /** Adds the type of a collection. Closes the gaps that deleted lines have left in a list. */
    private Map<?, ?> completed(long line, Map<?, ?> given) {
        Map<Object, @Nullable Object> entry = new LinkedHashMap<>(given);
        if (collection != null) {
            entry.put("collection", collection);
        }
        if (types.containsKey(entry.get("collection"))) {
            entry.putIfAbsent("type", types.get(entry.get("collection")));
        }
        if (given.containsKey("positional") && given.get("key") instanceof Long key) {
            Position last = positions.getOrDefault(sourceOf(entry), new Position(-1, -1));
            if (key <= last.given && key != 0) {
                throw new IllegalArgumentException("line " + line + ": the elements of " + sourceOf(entry)
                        + " are out of order. Keep the order of the export");
            }
            Position next = new Position(key, key == 0 ? 0 : last.index + 1);
            positions.put(sourceOf(entry), next);
            elementsHash = RepeatedEntries.hash(elementsHash + sourceOf(entry) + Json.write(given.get("value")));
            if (!given.containsKey("occurrence")) {
                entry.put("key", next.index);
                incompleteList = selection || next.index != key ? sourceOf(entry) : incompleteList;
            }
        }
        return entry;
    }

    private void endBatch(Writer out) throws IOException {
        if (lines > 0) {
            out.write("}\n");
            count++;
        }
        sources.clear();
        lines = 0;
        bytes = 0;
    }

    /** Returns the number of requests. */
    int count() {
        return count;
    }

    /** Refuses to overwrite with a part of a list, which would remove the other elements. */
    void requireWholeLists() {
        if (incompleteList != null) {
            throw new IllegalArgumentException("the file has only some elements of " + incompleteList
                    + ", so --overwrite would remove the others. Give all of its lines, or none");
        }
    }

    /** Returns whether the file is an export that states its number of entries. */
    boolean isFramed() {
        return framed;
    }

    /** Returns whether the file undoes writes, and so must be imported whole. */
    boolean isWhole() {
        return whole;
    }

    /** Returns a hash of the elements of all lists and queues, or null if the file has none. */
    @Nullable
    String elementsId() {
        return positions.isEmpty() ? null : Long.toHexString(elementsHash);
    }

    /** Returns whether the file has fewer entries than it states. */
    boolean lacksEntries() {
        return deleted > 0;
    }

    /** Passes all bodies to a sender, and reports the share that has been sent. */
    void forEach(DoubleConsumer progress, Sender sender) throws IOException, InterruptedException {
        try (BufferedReader in = Files.newBufferedReader(batches)) {
            for (int i = 1; i <= count; i++) {
                sender.send(i, Objects.requireNonNull(in.readLine()));
                progress.accept((double) i / count);
            }
        }
    }

    @Override
    public void close() throws IOException {
        FileRetries.delete(batches);
    }
}
