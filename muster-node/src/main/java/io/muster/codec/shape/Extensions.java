package io.muster.codec.shape;

import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import org.jspecify.annotations.Nullable;

/**
 * The additions to the encoding that one value may use. They apply only where the plain encoding fails, so all other
 * values keep their bytes.
 *
 * @param named encodes the parts of a result whose class the declared type does not determine; null for other values
 * @param writer not null while a graph is written
 * @param reader not null while a graph is read
 * @param shared not null where records and containers may be stored once for several references
 */
record Extensions(
        @Nullable NamedShape named,
        @Nullable GraphWriter writer,
        @Nullable GraphReader reader,
        @Nullable SharedValues shared) {
    private static final Extensions NONE = new Extensions(null, null, null, null);

    static Extensions of(Packer out) {
        return out.extensions() instanceof Extensions set ? set : NONE;
    }

    static Extensions of(Unpacker in) {
        return in.extensions() instanceof Extensions set ? set : NONE;
    }
}
