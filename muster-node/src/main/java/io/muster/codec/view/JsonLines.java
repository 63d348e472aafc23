package io.muster.codec.view;

import io.muster.codec.TypeCodec;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.shape.Shape;
import io.muster.codec.type.Losses;
import io.muster.json.DeepJson;
import io.muster.json.JsonText;
import io.muster.scope.ProbeScope;
import java.io.IOException;
import java.io.Writer;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Writes entries as JSON Lines. A line in which a placeholder stands for a value ends with {@code "partial":true}, so
 * that it is never written back. Each other value is read back at once. The member {@code types} has what that needs,
 * and {@code inexact} marks a line that still differs. Used by one thread.
 */
public final class JsonLines {
    /** A longer value fits into no request, so it is not read back. */
    private static final int CHECKED_MAX = 2 << 20;

    private final Writer out;
    private final Map<String, String> types = new LinkedHashMap<>();
    private SharedObjects shared = SharedObjects.NONE;
    private @Nullable Inexactness ofField;
    private @Nullable Inexactness inexactness;
    private final boolean unmasked;
    private long lines;
    private long omitted;
    private boolean partial;
    private String source = "";

    /** The source whose repeated objects have exceeded the limit of one line. Its other lines get no such allowance. */
    private @Nullable String repetitive;

    /** Entries that have been captured, and that any thread can write once. */
    public interface Part {
        /** Writes one line for each entry. */
        void writeTo(JsonLines out) throws IOException;
    }

    /** Creates a writer, which masks sensitive values unless {@code unmasked} is true. */
    public JsonLines(Writer out, boolean unmasked) {
        this.out = out;
        this.unmasked = unmasked;
    }

    /** Returns the beginning of the lines of one source, such as {@code "collection":"prices"}. */
    public static String source(String kind, String name) {
        return JsonText.write(kind) + ":" + JsonText.write(name);
    }

    /** Returns whether sensitive values are written as they are. */
    public boolean unmasked() {
        return unmasked;
    }

    /** Returns the number of complete lines. */
    public long lines() {
        return lines;
    }

    /** Returns the number of keys and values that were left out, because no class tells what is sensitive in them. */
    public long omitted() {
        return omitted;
    }

    /** Sets what the next lines cannot show of their field, and the objects that its state shares. */
    void ofField(@Nullable Inexactness reason, SharedObjects objects) {
        ofField = reason;
        shared = objects;
    }

    /** Begins a line with the result of {@link #source}. */
    public JsonLines begin(String source) throws IOException {
        this.source = source;
        partial = false;
        inexactness = ofField;
        types.clear();
        out.append('{').append(source);
        return this;
    }

    private Writer name(String name) throws IOException {
        return out.append(",\"").append(name).append("\":");
    }

    /** Adds a tree of JSON. */
    public JsonLines plain(String name, Object value) throws IOException {
        name(name).append(JsonText.write(value));
        return this;
    }

    /** Adds the key of an element whose position shifts when an earlier one is removed. */
    public JsonLines position(int position) throws IOException {
        return plain("positional", true).plain("key", position);
    }

    /** Adds a live value. */
    JsonLines value(String name, Shape<?> shape, @Nullable Object value) throws IOException {
        Copy text = new Copy(name(name));
        JsonWriter writer = new JsonWriter(text, 1, unmasked, shared);
        if (source.equals(repetitive)) {
            writer.omitRepeats();
        }
        writer.value(shape, value);
        repetitive = writer.omitsRepeats() ? source : repetitive;
        partial |= writer.isPartial();
        writer.notes().types().forEach((pointer, type) -> types.put("/" + name + pointer, type));
        inexactness = Inexactness.graver(inexactness, writer.notes().inexactness());
        boolean certain = value instanceof String || value instanceof Long || value instanceof Integer;
        if (text.gauge.depth() > ExportLine.DEPTH_MAX) {
            inexactness = Inexactness.DEPTH;
        } else if (!partial
                && !certain
                && text.copy.length() <= CHECKED_MAX
                && !readsBack(name, shape, value, text.copy)) {
            inexactness = Inexactness.graver(inexactness, Inexactness.VALUE);
        }
        return this;
    }

    private boolean readsBack(String name, Shape<?> shape, @Nullable Object value, CharSequence text) {
        try {
            Map<String, @Nullable Object> line = new HashMap<>(Map.of("types", types));
            line.put(name, JsonText.parseKeepingDoubles(text.toString()));
            Object copy = new ProbeScope().run(() -> new ExportLine(line).value(name, shape));
            return FieldImport.digest(shape, copy) == FieldImport.digest(shape, value);
        } catch (RuntimeException refused) {
            return false;
        }
    }

    JsonLines placeholder(String name, String text) throws IOException {
        partial = true;
        return plain(name, text);
    }

    /** Adds an encoded value. Without a codec that reads it, only an unmasked line shows it, as {@link UntypedJson}. */
    public JsonLines stored(String name, @Nullable TypeCodec<?> codec, byte[] encoded) throws IOException {
        if (codec == null) {
            return untyped(name, encoded);
        }
        Object value;
        try (Losses losses = Losses.record()) {
            value = codec.decode(encoded);
            inexactness = losses.names().isEmpty() ? inexactness : Inexactness.VALUE;
        } catch (MalformedValueException otherClass) {
            return untyped(name, encoded);
        }
        return value(name, codec.shape(), value);
    }

    private JsonLines untyped(String name, byte[] encoded) throws IOException {
        if (!unmasked) {
            omitted++;
            return placeholder(name, Excerpt.OPAQUE);
        }
        inexactness = Inexactness.graver(inexactness, Inexactness.UNTYPED);
        name(name).append(UntypedJson.of(encoded, Set.of()));
        return this;
    }

    /** Ends the line. */
    public void end() throws IOException {
        if (!types.isEmpty()) {
            plain("types", types);
        }
        if (inexactness != null && (!partial || inexactness == Inexactness.DEPTH)) {
            plain("inexact", inexactness.mark());
        }
        out.write(partial ? ",\"partial\":true}\n" : "}\n");
        lines++;
    }

    /** Passes text on, keeps its beginning, and measures its depth. */
    private static final class Copy extends Writer {
        final StringBuilder copy = new StringBuilder();
        final DeepJson.Gauge gauge = new DeepJson.Gauge();
        private final Writer out;

        Copy(Writer out) {
            this.out = out;
        }

        @Override
        public void write(char[] text, int offset, int length) throws IOException {
            out.write(text, offset, length);
            for (int i = 0; i < length; i++) {
                gauge.add(text[offset + i]);
            }
            copy.append(text, offset, Math.clamp(CHECKED_MAX + 1L - copy.length(), 0, length));
        }

        @Override
        public void write(String text, int offset, int length) throws IOException {
            out.write(text, offset, length);
            for (int i = 0; i < length; i++) {
                gauge.add(text.charAt(offset + i));
            }
            copy.append(text, offset, offset + Math.clamp(CHECKED_MAX + 1L - copy.length(), 0, length));
        }

        @Override
        public void write(int character) throws IOException {
            write(String.valueOf((char) character), 0, 1);
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }
}
