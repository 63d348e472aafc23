package io.muster.service.collection.internal;

import io.muster.CommandRejectedException;
import io.muster.Consistency;
import io.muster.MusterException;
import io.muster.NotReadyException;
import io.muster.ServiceException;
import io.muster.codes.ServiceCodes;
import io.muster.options.OptionScope;
import io.muster.scope.AcceptedWork;
import io.muster.scope.WriteWait;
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
            boolean waits = AcceptedWork.isRunning() || WriteWait.current() != null;
            if (waits
                    && result.refusal() != null
                    && result.value() != null
                    && !(result.refusal() instanceof CommandRejectedException)) {
                // The shared store has not waited. This one does, as every write of this thread.
                result = store(result.value(), result.since(), true);
            }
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
                recordRemovals(mustStore);
            }
            boolean swept = mustStore && earlier != null && found.removed() > earlier.since();
            if (found.number() == 0 || swept || access.level() != Consistency.LINEARIZABLE) {
                found = access.at(Consistency.LINEARIZABLE)
                        .read(
                                swept && access.reads().hasSweeps()
                                        ? new DataQuery.FindToCompute(key)
                                        : new DataQuery.Find(key));
            }
        }
        if (found.value() != null) {
            return new SharedLoads.Result(found.value(), 0, true, null);
        }
        long since = found.number();
        // While removals are not recorded, a running load may be older than one of them.
        return since == 0 ? load(0, mustStore) : loads().share(id, earlier, found, () -> load(since, mustStore));
    }

    /** Makes the group record removals if it can. */
    private void recordRemovals(boolean mustStore) {
        try {
            Supplier<DataReply> write =
                    () -> aside(() -> slots.access().group().call(new DataCommand.RecordRemovals()));
            var _ = mustStore ? write.get() : optionally(write);
        } catch (MusterException refused) {
            // A leader of the previous release refuses this until it has heard every member. Meanwhile,
            // computeIfAbsent stores without the check, and a cache stores nothing.
            if (mustStore && !(refused instanceof NotReadyException)) {
                throw refused;
            }
        }
    }

    private SharedLoads.Result load(long since, boolean mustStore) {
        V value = source.get();
        if (value == null) {
            return new SharedLoads.Result(null, since, false, null);
        }
        Bytes bytes;
        try {
            bytes = slots.values().encode(value);
        } catch (CommandRejectedException e) {
            if (e.reason() != CommandRejectedException.Reason.TOO_LARGE) {
                throw e;
            }
            return new SharedLoads.Result(Bytes.of(slots.values().codec().encodeStored(value)), since, false, e);
        }
        return since == 0 && !mustStore
                ? new SharedLoads.Result(bytes, since, false, null)
                : optionally(() -> store(bytes, since, mustStore));
    }

    private SharedLoads.Result store(Bytes value, long since, boolean computed) {
        try {
            DataReply reply = aside(() -> write(value, since, computed));
            Bytes present = reply instanceof DataReply.Unchanged other ? other.value() : value;
            return new SharedLoads.Result(present == null ? value : present, since, present != null, null);
        } catch (MusterException e) {
            return new SharedLoads.Result(value, since, false, e);
        }
    }

    private DataReply write(Bytes value, long since, boolean computed) {
        DataAccess access = slots.access();
        if (since == 0) {
            return access.update(key, DataCommand.Condition.ABSENT, Bytes.EMPTY, value, ttlMillis);
        }
        access.admit(key, value);
        var load = new DataCommand.Load(access.name(), access.type(), key, value, ttlMillis, since);
        return computed
                ? withSweeps(access, () -> access.write(new DataCommand.Compute(load)), () -> access.write(load))
                : access.write(load);
    }

    /** Invalidates the running loads of a map. A removal that scans the entries would not find them. */
    static void invalidateAll(DataAccess access) {
        invalidate(access, () -> access.group().call(new DataCommand.InvalidateLoads(access.name())));
    }

    /** Like {@link #invalidateAll}, but spares {@code computeIfAbsent}, whose value no removal by value has seen. */
    static void sweep(DataAccess access) {
        invalidate(
                access,
                () -> withSweeps(
                        access,
                        () -> access.group().call(new DataCommand.Sweep(access.name())),
                        () -> access.group().call(new DataCommand.InvalidateLoads(access.name()))));
    }

    private static void invalidate(DataAccess access, Supplier<DataReply> write) {
        if (areRecorded(access)) {
            access.checkWritable();
            var _ = aside(write);
        }
    }

    /** Writes a command of level 10 if all members have that level, and otherwise its stricter predecessor. */
    private static DataReply withSweeps(DataAccess access, Supplier<DataReply> write, Supplier<DataReply> without) {
        try {
            return access.reads().hasSweeps() ? write.get() : without.get();
        } catch (NotReadyException leaderHasNotHeardAll) {
            return without.get();
        }
    }

    /** Runs a write that nothing depends on. It does not wait for room, and leaves the reserve to accepted work. */
    private static <T> T optionally(Supplier<T> write) {
        return AcceptedWork.without(() -> WriteWait.without(write::get));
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
