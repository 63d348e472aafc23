package io.muster.service.collection.internal;

import io.muster.CommandRejectedException;
import io.muster.Consistency;
import io.muster.MusterException;
import io.muster.NotReadyException;
import io.muster.ServiceException;
import io.muster.codes.ServiceCodes;
import io.muster.options.OptionScope;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.WriteOutcomes;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads an entry of a map, and loads it if it is absent. The store is no write of the caller's block.
 *
 * @param <V> the value type
 * @param slots the map
 * @param key the key of the entry
 * @param source returns the value from the application, or null
 * @param ttlMillis the time to live of a loaded value, or 0
 */
record Loader<V>(Slots<V> slots, Bytes key, Supplier<@Nullable V> source, long ttlMillis) {
    private static final int LOADS_MAX = 10;

    /** Returns the present or the loaded value, even if that was not stored. */
    @Nullable
    V get() {
        SharedLoads.Result result = findOrLoad(false);
        if (result.refusal() != null) {
            loads().logRefusal(slots.access().name(), result.refusal());
        }
        return slots.values().decodeOrNull(result.value());
    }

    /** Returns a value that the map holds, or null if the source has none. */
    @Nullable
    V stored() {
        for (int i = 0; i < LOADS_MAX; i++) {
            SharedLoads.Result result = findOrLoad(true);
            if (result.refusal() != null) {
                throw result.refusal();
            }
            if (result.stored() || result.value() == null) {
                return slots.values().decodeOrNull(result.value());
            }
        }
        throw new ServiceException(
                ServiceCodes.UPDATE_CONTENDED,
                ServiceException.Reason.UNAVAILABLE,
                "a key of '" + slots.access().name() + "' was removed during each of " + LOADS_MAX
                        + " loads, and nothing was stored: retry, or call get with a loader");
    }

    private SharedLoads loads() {
        return slots.access().reads().loads();
    }

    private SharedLoads.Result findOrLoad(boolean mustStore) {
        DataAccess access = slots.access();
        SharedLoads.Id id = new SharedLoads.Id(access.name(), access.type(), key);
        SharedLoads.Load earlier = loads().find(id);
        DataQuery.Found found = access.read(new DataQuery.Find(key));
        if (found.value() == null) {
            access.checkWritable();
            if (found.number() == 0) {
                found = recordRemovals(mustStore);
            } else if (access.level() != Consistency.LINEARIZABLE) {
                found = findLatest();
            }
        }
        if (found.value() != null) {
            return new SharedLoads.Result(found.value(), true, null);
        }
        long since = found.number();
        // While removals are not recorded, a running load may be older than one of them.
        return since == 0 ? load(0, mustStore) : loads().share(id, earlier, found, () -> load(since, true));
    }

    private DataQuery.Found findLatest() {
        return slots.access().at(Consistency.LINEARIZABLE).read(new DataQuery.Find(key));
    }

    /** Makes the group record removals if it can, and reads the entry again. */
    private DataQuery.Found recordRemovals(boolean mustStore) {
        try {
            var _ = aside(() -> slots.access().group().call(new DataCommand.RecordRemovals()));
        } catch (MusterException refused) {
            // A leader of the previous release refuses this until it has heard every member. Meanwhile,
            // computeIfAbsent stores without the check, and a cache stores nothing.
            if (mustStore && !(refused instanceof NotReadyException)) {
                throw refused;
            }
        }
        return findLatest();
    }

    private SharedLoads.Result load(long since, boolean stores) {
        V value = source.get();
        if (value == null) {
            return new SharedLoads.Result(null, false, null);
        }
        Bytes bytes;
        try {
            bytes = slots.values().encode(value);
        } catch (CommandRejectedException e) {
            if (e.reason() != CommandRejectedException.Reason.TOO_LARGE) {
                throw e;
            }
            return new SharedLoads.Result(Bytes.of(slots.values().codec().encodeStored(value)), false, e);
        }
        try {
            DataReply reply = stores ? aside(() -> store(bytes, since)) : new DataReply.Unchanged(null);
            Bytes present = reply instanceof DataReply.Unchanged other ? other.value() : bytes;
            return new SharedLoads.Result(present == null ? bytes : present, present != null, null);
        } catch (MusterException e) {
            return new SharedLoads.Result(bytes, false, e);
        }
    }

    private DataReply store(Bytes value, long since) {
        DataAccess access = slots.access();
        if (since == 0) {
            return access.update(key, DataCommand.Condition.ABSENT, Bytes.EMPTY, value, ttlMillis);
        }
        access.admit(key, value);
        return access.write(new DataCommand.Load(access.name(), access.type(), key, value, ttlMillis, since));
    }

    /** Invalidates the running loads of a map. A removal that scans the entries would not find them. */
    static void invalidateAll(DataAccess access) {
        if (areRecorded(access)) {
            access.checkWritable();
            var _ = aside(() -> access.group().call(new DataCommand.InvalidateLoads(access.name())));
        }
    }

    /** Returns whether the group records removals, which it does from its first load on. */
    static boolean areRecorded(DataAccess access) {
        DataQuery.Found found = access.at(Consistency.LINEARIZABLE).read(new DataQuery.Find(Bytes.EMPTY));
        return found.number() != 0;
    }

    private static DataReply aside(Supplier<DataReply> write) {
        return OptionScope.call(OptionScope.WITHOUT_KEY, () -> WriteOutcomes.ignore(write::get));
    }
}
