package io.muster.codec.msgpack;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the short names of a type's constants or variants in the input, without creating a string.
 *
 * @param <T> what a name stands for
 */
public final class PackedNames<T> {
    /** The maximum number of registered names of one length, which limits the comparisons in a lookup. */
    private static final int CANDIDATES_MAX = 8;

    /** The names, indexed by the low five bits of their first byte, which hold the length of a short string. */
    private final List<List<Map.Entry<byte[], T>>> byLength = new ArrayList<>();

    /** Registers the value of a name, which is given as a MessagePack string. */
    public void add(byte[] packed, T value) {
        int length = packed[0] & 0x1f;
        while (byLength.size() <= length) {
            byLength.add(new ArrayList<>(0));
        }
        if (byLength.get(length).size() < CANDIDATES_MAX) {
            byLength.get(length).add(Map.entry(packed, value));
        }
    }

    /** Consumes the next name and returns its value. If the result is null, the caller must read the name itself. */
    public @Nullable T take(Unpacker in) {
        int length = in.peekByte() & 0x1f;
        List<Map.Entry<byte[], T>> candidates = length < byLength.size() ? byLength.get(length) : List.of();
        for (int i = 0; i < candidates.size(); i++) {
            if (in.skips(candidates.get(i).getKey())) {
                return candidates.get(i).getValue();
            }
        }
        return null;
    }
}
