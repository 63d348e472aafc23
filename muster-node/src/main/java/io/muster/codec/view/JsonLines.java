package io.muster.codec.view;

import io.muster.codec.TypeCodec;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.shape.Shape;
import io.muster.json.JsonText;
import java.io.IOException;
import java.io.Writer;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Writes entries as JSON Lines. A line in which a placeholder stands for a value ends with {@code "partial":true}, so
 * that it is never written back. Used by one thread.
 */
public final class JsonLines {
    private final Writer out;
    private final boolean unmasked;
    private long lines;
    private long omitted;
    private boolean partial;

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

    /** Begins a line with the result of {@link #source}. */
    public JsonLines begin(String source) throws IOException {
        partial = false;
        out.append('{').append(source);
        return this;
    }

    private Writer name(String name) throws IOException {
        return out.append(",\"").append(name).append("\":");
    }

    /** Adds a string, number or boolean. */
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
        JsonWriter writer = new JsonWriter(name(name), 1, unmasked);
        writer.value(shape, value);
        partial |= writer.isPartial();
        return this;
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
        try {
            value = codec.decode(encoded);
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
        name(name).append(UntypedJson.of(encoded, Set.of()));
        return this;
    }

    /** Ends the line. */
    public void end() throws IOException {
        out.write(partial ? ",\"partial\":true}\n" : "}\n");
        lines++;
    }
}
