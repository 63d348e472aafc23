package io.muster.service.collection.internal;

import io.muster.MusterException;
import io.muster.ServiceException;
import io.muster.service.internal.Bytes;
import java.util.List;
import java.util.NavigableSet;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the keys of one collection. Keys are compared by their bytes, so a record whose components have changed
 * would not find the stored keys. This class refuses such a record.
 *
 * @param <K> the key type
 * @param access the collection
 * @param element the codec of its keys
 */
record Keys<K>(DataAccess access, Element<K> element, UnaryOperator<Bytes> part) {
    /** For a collection whose stored keys have no other part. */
    Keys(DataAccess access, Element<K> element) {
        this(access, element, UnaryOperator.identity());
    }

    Keys<K> with(DataAccess other) {
        return new Keys<>(other, element, part);
    }

    Bytes encode(K key) {
        Bytes bytes = element.encode(key);
        checkClass();
        return bytes;
    }

    /** Returns null for an object that the collection cannot contain. */
    @Nullable
    Bytes encodeQuery(@Nullable Object key) {
        Bytes bytes = element.encodeQuery(key);
        checkClass();
        return bytes;
    }

    K decode(Bytes key) {
        return element.decode(key);
    }

    /** Throws if the stored keys were written by another form of the class. */
    void checkClass() {
        if (!element.isRecord() || fitsThisReplica()) {
            return;
        }
        List<Bytes> stored = access.readLive(null, expired -> expired.size() < all().size() ? ends() : List.of());
        if (!stored.stream().allMatch(element::reproduces)) {
            throw new ServiceException(
                    "MUSTER-0833",
                    ServiceException.Reason.CONFLICT,
                    "the keys of '" + access.name() + "' were stored by another form of the class " + element.name()
                            + ", so this one would not find them: restore its components and their order, or iterate"
                            + " over the entries and put them into a collection with another name");
        }
    }

    /** Saves a round trip in the usual case. An empty replica may be behind, so it proves nothing. */
    private boolean fitsThisReplica() {
        try {
            List<Bytes> stored = access.group().local(this::ends);
            return !stored.isEmpty() && stored.stream().allMatch(element::reproduces);
        } catch (MusterException notReadable) {
            return false;
        }
    }

    private NavigableSet<Bytes> all() {
        return access.table().keys(access.name());
    }

    /** A key starts with the number and the names of its components, so another form sorts before or after this one. */
    private List<Bytes> ends() {
        NavigableSet<Bytes> all = all();
        return all.isEmpty() ? List.of() : List.of(part.apply(all.first()), part.apply(all.last()));
    }
}
