package io.muster.cli;

import io.muster.codec.view.ExportLine;
import io.muster.json.DeepJson;
import io.muster.json.Json;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the entries of a file: JSON values in sequence, one array of them, or the document of {@code beans export}. */
final class EntryReader {
    private final JsonFile in;
    private final BiFunction<String, String, String> fieldTypes;
    private final Sink sink;

    /** Receives each entry with the number of the line on which it begins. */
    interface Sink {
        void accept(long line, @Nullable Object entry) throws IOException;
    }

    /** Creates a reader. {@code fieldTypes} returns the declared type of a bean's field, or the empty string. */
    EntryReader(JsonFile in, BiFunction<String, String, String> fieldTypes, Sink sink) {
        this.in = in;
        this.fieldTypes = fieldTypes;
        this.sink = sink;
    }

    /** Reads the whole file. With {@code takesArrays}, an array on one line may also be an entry. */
    void read(boolean takesArrays) throws IOException {
        if (in.peek() == '[') {
            firstArray(takesArrays);
        }
        while (in.peek() >= 0) {
            long line = in.line();
            String text = in.rest(new StringBuilder(), 0, "fields");
            if (text.endsWith(":")
                    && text.startsWith("{")
                    && parse(line, text + "0}") instanceof Map<?, ?> head
                    && head.containsKey("appliedIndex")) {
                beanDocument(head);
            } else {
                sink.accept(line, parse(line, text.endsWith(":") ? in.rest(new StringBuilder(text), 1, null) : text));
            }
        }
    }

    private static @Nullable Object parse(long line, String text) {
        // An entry that is cut here stays too deep, so its refusal can name it.
        return JsonFile.parse("line " + line, DeepJson.cut(text, ExportLine.DEPTH_MAX + 2));
    }

    private void firstArray(boolean takesArrays) throws IOException {
        long opened = in.line();
        in.expect('[');
        boolean ofObjects = in.peek() == '{';
        long line = in.line();
        String first = ofObjects ? in.value() : "";
        boolean ofEntries = ofObjects
                && parse(line, first) instanceof Map<?, ?> entry
                && (!takesArrays || isFromExport(entry) || (line > opened && entry.containsKey("value")));
        if (!ofEntries) {
            sink.accept(opened, parse(opened, in.rest(new StringBuilder("[" + first), 1, null)));
            return;
        }
        sink.accept(line, parse(line, first));
        while (in.skips(',')) {
            in.peek();
            long next = in.line();
            sink.accept(next, parse(next, in.value()));
        }
        in.expect(']');
    }

    private static boolean isFromExport(Map<?, ?> entry) {
        return (entry.size() == 1 && entry.get("export") instanceof Map)
                || (entry.containsKey("value")
                        && Stream.of("bean", "collection", "entity").anyMatch(entry::containsKey));
    }

    private void beanDocument(Map<?, ?> head) throws IOException {
        in.expect('{');
        for (boolean more = in.peek() != '}'; more; more = in.skips(',')) {
            String field = name();
            Map<String, @Nullable Object> source = new LinkedHashMap<>();
            Stream.of("bean", "group").filter(head::containsKey).forEach(each -> source.put(each, head.get(each)));
            source.put("field", field);
            if (head.get("inexact") instanceof List<?> inexact && inexact.contains(field)) {
                source.put("inexact", "value");
            }
            field(source, fieldTypes.apply(String.valueOf(head.get("bean")), field));
        }
        in.expect('}');
        long line = in.line();
        if (parse(line, in.rest(new StringBuilder("{\"fields\":0"), 1, null)) instanceof Map<?, ?> tail
                && tail.containsKey("inexact")) {
            throw new IllegalArgumentException("line " + line + ": the fields " + Json.write(tail.get("inexact"))
                    + " would not return exactly. Use the file of 'muster export'");
        }
    }

    private String name() throws IOException {
        Object name = parse(in.line(), in.value());
        in.expect(':');
        return Objects.toString(name);
    }

    /** The JSON of a map and of an object look alike, so the declared type decides. */
    private void field(Map<String, @Nullable Object> source, String type) throws IOException {
        boolean map = type.matches("(\\w+<)?\\w*(Map|Hashtable)<.*") && !type.matches("\\w*(List|Set|Queue|Deque)<.*");
        if (map && in.skips('{')) {
            for (boolean more = in.peek() != '}'; more; more = in.skips(',')) {
                emit(source, Map.of("key", name()), next());
            }
            in.expect('}');
        } else if (type.matches(".*[>\\]]") && in.skips('[')) {
            for (int i = 0; i == 0 ? in.peek() != ']' : in.skips(','); i++) {
                element(source, i, map, next());
            }
            in.expect(']');
        } else {
            emit(source, Map.of(), next());
        }
    }

    private void element(Map<String, @Nullable Object> source, int index, boolean ofMap, @Nullable Object element)
            throws IOException {
        if (ofMap && element instanceof List<?> pair && pair.size() == 2) {
            Map<String, @Nullable Object> key = new LinkedHashMap<>();
            key.put("key", pair.get(0));
            emit(source, key, pair.get(1));
        } else {
            emit(source, Map.of("positional", true, "key", (long) index), element);
        }
    }

    private @Nullable Object next() throws IOException {
        in.peek();
        return parse(in.line(), in.value());
    }

    private void emit(Map<String, @Nullable Object> source, Map<String, ?> place, @Nullable Object value)
            throws IOException {
        Map<String, @Nullable Object> entry = new LinkedHashMap<>(source);
        entry.putAll(place);
        entry.put("value", value);
        sink.accept(in.line(), entry);
    }
}
