package io.muster.service.collection.internal;

import io.muster.WriteOptions;
import io.muster.codec.view.Excerpt;
import io.muster.codec.view.ExportLine;
import io.muster.service.internal.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Puts and removes the entries of a map or set for an administrator. The commands reply only with numbers, because a
 * reply is kept for retries, and would keep a removed value.
 */
public final class MapCorrection {
    private final DataAccess access;
    private final CollectionTypes.Shape shape;
    private final CollectionImport lines;

    MapCorrection(DataAccess access, CollectionTypes.Shape shape) {
        this.access = access;
        this.shape = shape;
        CollectionLines.Layout layout = CollectionLines.Layout.of(shape.type());
        if (layout != CollectionLines.Layout.MAP && layout != CollectionLines.Layout.SET) {
            throw new IllegalArgumentException("'" + access.name() + "' is a " + shape.type()
                    + ": name a map or a set, or change it through the application or an import");
        }
        this.lines = new CollectionImport(access, shape);
    }

    /** Encodes an entry that has the form of a line of an export. */
    public CollectionImport.Entry entry(ExportLine line) {
        return lines.convert(line);
    }

    /** Encodes a key. */
    public Bytes key(@Nullable Object tree) {
        return lines.key(tree);
    }

    /** Returns a key as masked JSON. */
    public String show(Bytes key) {
        return show(shape.first(), key);
    }

    private static <T> String show(Element<T> element, Bytes key) {
        return Excerpt.ofCommand(element.codec(), element.decode(key));
    }

    /** Puts an entry, and returns 1, or 0 if it has expired or a present one stays. */
    public long put(CollectionImport.Entry entry, boolean overwrite, WriteOptions options) {
        lines.admit(List.of(entry), overwrite);
        return count(lines.putBack(List.of(entry), overwrite), options);
    }

    /** Removes a key, and returns 1, or 0 if it was absent. */
    public long remove(Bytes key, WriteOptions options) {
        // No encoded key is a prefix of another.
        return count(new DataCommand.RemovePrefix(access.name(), access.type(), key), options);
    }

    private long count(DataCommand.Typed command, WriteOptions options) {
        return ((DataReply.Count) access.send(command, options)).value();
    }
}
