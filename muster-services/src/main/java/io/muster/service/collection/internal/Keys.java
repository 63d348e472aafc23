package io.muster.service.collection.internal;

import io.muster.Consistency;
import io.muster.MusterException;
import io.muster.ServiceException;
import io.muster.codes.ServiceCodes;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Waits;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the keys of one collection. Keys are compared by their bytes, so a record whose components have changed would
 * not find the stored keys. This class refuses such a record.
 *
 * @param <K> the key type
 * @param access the collection
 * @param element the codec of its keys
 * @param part extracts the encoded key from an entry; null if the entry's whole key is the encoded key
 * @param trustedUntil on a client, the monotonic time until which the key class need not be checked again
 */
record Keys<K>(
        DataAccess access,
        Element<K> element,
        @Nullable Function<DataQuery.Entry, Bytes> part,
        AtomicLong trustedUntil) {
    /** Creates the encoder for a collection whose stored keys consist of the encoded key alone. */
    Keys(DataAccess access, Element<K> element) {
        this(access, element, null);
    }

    Keys(DataAccess access, Element<K> element, @Nullable Function<DataQuery.Entry, Bytes> part) {
        this(access, element, part, new AtomicLong(access.group().host().nanoTime()));
    }

    Keys<K> with(DataAccess other) {
        return new Keys<>(other, element, part, trustedUntil);
    }

    Bytes encode(K key) {
        Bytes bytes = element.encode(key);
        checkClass();
        return bytes;
    }

    /** Encodes the key of a lookup, or returns null if its class cannot occur in the collection. */
    @Nullable
    Bytes encodeQuery(@Nullable Object key) {
        Bytes bytes = element.encodeQuery(key);
        checkClass();
        return bytes;
    }

    K decode(Bytes key) {
        return element.decode(key);
    }

    /** Throws if the key type is a record, and the stored keys were written with different components. */
    void checkClass() {
        if (!element.isRecord() || fitsThisReplica()) {
            return;
        }
        List<DataQuery.Entry> stored = access.read(ends()).entries();
        if (!reproduces(stored)) {
            throw new ServiceException(
                    ServiceCodes.OTHER_KEY_COMPONENTS,
                    ServiceException.Reason.CONFLICT,
                    "the keys of '" + access.name() + "' were stored by another form of the class " + element.name()
                            + ", so this one would not find them: restore its components and their order, or iterate"
                            + " over the entries and put them into a collection with another name");
        }
        if (!stored.isEmpty()) {
            trustedUntil.set(Waits.deadline(access.group().host(), Driver.IDLE));
        }
    }

    /**
     * Returns whether the key class is known to match without asking the leader, which usually saves a round trip. An
     * empty replica may be behind, so it proves nothing.
     */
    private boolean fitsThisReplica() {
        if (access.group().onClient()) {
            return Waits.left(access.group().host(), trustedUntil.get()).isPositive();
        }
        try {
            List<DataQuery.Entry> stored =
                    access.unchecked(Consistency.LOCAL, ends()).entries();
            return !stored.isEmpty() && reproduces(stored);
        } catch (MusterException notReadable) {
            return false;
        }
    }

    private boolean reproduces(List<DataQuery.Entry> stored) {
        return stored.stream().allMatch(entry -> element.reproduces(part == null ? entry.key() : part.apply(entry)));
    }

    /**
     * Returns a query for the first and last entry, which suffice for the check. An encoded key starts with the number
     * and names of its components, so keys with other components sort before or after all matching keys.
     */
    private DataQuery ends() {
        return new DataQuery.Ends(part != null);
    }
}
