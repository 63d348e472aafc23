package io.muster.service.entity.internal.inbox;

import io.muster.service.internal.Bytes;
import io.muster.service.internal.Levels;
import io.muster.service.internal.Table;
import io.muster.service.sharding.internal.PartContext;
import io.muster.service.sharding.internal.PartTables;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The replicated states of the entities in one shard. While the shard is full, it also records which methods have freed
 * no space, so that callers can tell which calls may still be admitted.
 */
public final class SavedStates {
    /**
     * How long a method counts as freeing no space after a call has left the size of the state unchanged. The time is
     * limited because its next call may free space.
     */
    private static final long UNCHANGED_MILLIS = 10_000;

    private final Table<Address, Bytes> states;
    /**
     * For each method that has freed no space in the full shard, the log time until which it is assumed to free none.
     */
    private final Table<Method, Long> barred;

    private long bytes;

    /** A method of an entity type. */
    record Method(String type, String name) {}

    /** The size of an entity's state. */
    public record Size(Address of, int bytes) {}

    /** The state of an entity. */
    public record State(Address of, Bytes bytes) {}

    SavedStates(PartTables tables) {
        states = tables.table("states", Address.class, Bytes.class, SavedStates::weight);
        states.index((address, before, after) -> bytes += weight(address, after) - weight(address, before));
        barred = tables.table("barred", Method.class, Long.class, (_, _) -> 0);
    }

    private static long weight(Address address, @Nullable Bytes state) {
        return state == null ? 0 : 100L + address.weight() + state.size();
    }

    long bytes() {
        return bytes;
    }

    /** Returns the saved state of an entity, or empty bytes if it has none. */
    public Bytes of(Address address) {
        return Objects.requireNonNullElse(states.find(address), Bytes.EMPTY);
    }

    /** Stores the state that a call has left. Null keeps the old state, and an empty value removes it. */
    void update(InboxCommand.Call call, @Nullable Bytes state, PartContext<?> context) {
        int before = of(call.to()).size();
        if (state != null && state.size() == 0) {
            states.remove(call.to());
        } else if (state != null) {
            states.put(call.to(), state);
        }
        if (context.level() < Levels.JOBS_AND_RETRIES) {
            return;
        }
        if (!context.full()) {
            unbar();
        } else if (before > 0) {
            int after = state == null ? before : state.size();
            Method method = new Method(call.to().type(), call.method());
            if (after < before) {
                barred.remove(method);
            } else if (after > before) {
                barred.put(method, Long.MAX_VALUE);
            } else if (barredUntil(method) != Long.MAX_VALUE) {
                barred.put(method, context.entry().time().toEpochMilli() + UNCHANGED_MILLIS);
            }
        }
    }

    /** Forgets which methods have freed no space, once the shard is no longer full. */
    void tick(PartContext<?> context) {
        if (context.level() >= Levels.EVICTION && barred.size() > 0 && !context.full()) {
            unbar();
        }
    }

    private void unbar() {
        if (barred.size() > 0) {
            List.copyOf(barred.rows().keySet()).forEach(barred::remove);
        }
    }

    private long barredUntil(Method method) {
        return Objects.requireNonNullElse(barred.find(method), 0L);
    }

    void put(State state) {
        states.put(state.of, state.bytes);
    }

    boolean delete(Address address) {
        return states.remove(address) != null;
    }

    /** Returns whether a method may free space, as far as its calls since the shard became full have shown. */
    public boolean mayFree(String type, String method, long now) {
        return barredUntil(new Method(type, method)) <= now;
    }

    /** Returns the states of one type, or of all for the empty string, in no order. */
    public Stream<State> ofType(String type) {
        return states.rows().entrySet().stream()
                .filter(row -> type.isEmpty() || row.getKey().type().equals(type))
                .map(row -> new State(row.getKey(), row.getValue()));
    }

    /** Returns the largest states. */
    public List<Size> largest(int limit) {
        return states.rows().entrySet().stream()
                .map(row -> new Size(row.getKey(), row.getValue().size()))
                .sorted(Comparator.comparingInt(Size::bytes).reversed().thenComparing(Size::of))
                .limit(limit)
                .toList();
    }

    /** Returns the sizes of up to {@code limit} states that have the type of {@code after} and a greater id. */
    public List<Size> following(Address after, int limit) {
        TreeMap<Address, Size> first = new TreeMap<>();
        states.rows().forEach((address, state) -> {
            if (address.type().equals(after.type()) && address.compareTo(after) > 0) {
                first.put(address, new Size(address, state.size()));
                if (first.size() > limit) {
                    first.pollLastEntry();
                }
            }
        });
        return List.copyOf(first.values());
    }
}
