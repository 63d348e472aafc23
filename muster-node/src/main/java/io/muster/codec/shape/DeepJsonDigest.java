package io.muster.codec.shape;

import io.muster.codec.msgpack.Digests;
import io.muster.json.DeepJson;
import io.muster.json.JsonText;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Hashes JSON text of any depth. As for a shallow value, the order of members and of the elements of sets does not
 * count, nor do the trailing zeros of a number.
 */
record DeepJsonDigest(JsonMembers types) implements DeepJson.Folder<DeepJsonDigest.Hash> {
    /** The digests of a value. Only the name of its member tells whether an array is a set. */
    record Hash(long inOrder, long asSet) {
        long as(boolean set) {
            return set ? asSet : inOrder;
        }
    }

    static long of(String json, JsonMembers types) {
        try {
            return DeepJson.fold(json, new DeepJsonDigest(types)).as(types.isSet());
        } catch (Exception e) {
            throw new IllegalArgumentException("a JSON library has written invalid JSON", e);
        }
    }

    @Override
    public Hash scalar(@Nullable Object value) {
        long digest = Digests.of(JsonText.writeForComparison(
                value instanceof Number ? new BigDecimal(value.toString()).stripTrailingZeros() : value));
        return new Hash(digest, digest);
    }

    @Override
    public Hash object(Map<String, Hash> members) {
        long digest = Digests.mix(members.entrySet().stream()
                .mapToLong(each ->
                        Digests.then(Digests.of(each.getKey()), each.getValue().as(types.holdsSet(each.getKey()))))
                .sum());
        return new Hash(digest, digest);
    }

    @Override
    public Hash array(List<Hash> elements) {
        long[] all = elements.stream().mapToLong(Hash::inOrder).toArray();
        return new Hash(
                Digests.then(Digests.NIL, Digests.of(all)),
                Digests.then(
                        Digests.NIL, elements.stream().mapToLong(Hash::inOrder).sum()));
    }
}
