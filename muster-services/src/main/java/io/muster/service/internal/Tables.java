package io.muster.service.internal;

import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.spi.StateWriter;
import java.io.InputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The whole replicated state of one service group. All parts are declared before the node starts, and their names are
 * stored.
 *
 * <p>A snapshot is a MessagePack array of the format number, a map of counters and a map of tables. A part that a
 * snapshot lacks starts empty. A snapshot with an unknown part is refused, because saving it again would lose data.
 */
public final class Tables {
    private static final int FORMAT = 1;

    private final Map<String, Rows> tables = new TreeMap<>();
    private final Map<String, Counter> counters = new TreeMap<>();
    private final List<Timers<?>> timers = new ArrayList<>();
    private final Tokens tokens = new Tokens(counter("token"));
    private final Counter level = counter("level");
    private final GroupClock clock = new GroupClock(counter("clock-lead"), timers);

    /** Returns the group's time of day. */
    public GroupClock clock() {
        return clock;
    }

    /** Declares a table. */
    public <K, V> Table<K, V> table(String name, Class<K> keyType, Class<V> rowType) {
        return declare(tables, name, new Table<>(keyType, rowType));
    }

    /** Declares rows that are not a table. */
    public void add(String name, Rows rows) {
        declare(tables, name, rows);
    }

    /** Declares a counter. */
    public Counter counter(String name) {
        return declare(counters, name, new Counter());
    }

    /** Declares a set of timers. */
    public <K> Timers<K> timers(String name, Class<K> keyType) {
        Timers<K> made = new Timers<>(table(name, keyType, Timers.Due.class), counter(name));
        timers.add(made);
        return made;
    }

    /** Returns the group's source of fencing tokens. */
    public Tokens tokens() {
        return tokens;
    }

    /** Returns the highest level of the commands that the group has applied, and at least 1. */
    public int level() {
        return (int) Math.max(1, level.value());
    }

    /** Records that the group has applied a command of the level {@code applied}. */
    public void reach(int applied) {
        level.set(Math.max(level.value(), applied));
    }

    /** Returns the number of rows in all tables, timers included. */
    public long rows() {
        return tables.values().stream().mapToLong(Rows::size).sum();
    }

    private static <T> T declare(Map<String, ? super T> parts, String name, T part) {
        if (parts.putIfAbsent(name, part) != null) {
            throw new IllegalStateException("'" + name + "' is declared twice");
        }
        return part;
    }

    /** Returns the number of rows of each table and the value of each counter. */
    Map<String, Long> sizes() {
        Map<String, Long> sizes = new TreeMap<>();
        tables.forEach((name, table) -> sizes.put("rows." + name, (long) table.size()));
        counters.forEach((name, counter) -> sizes.put("counters." + name, counter.value()));
        return sizes;
    }

    long timerCount() {
        return timers.stream().mapToLong(Timers::size).sum();
    }

    Optional<Instant> nextTimer() {
        return timers.stream().flatMap(each -> each.next().stream()).min(Comparator.naturalOrder());
    }

    boolean takeEarlierTimer() {
        boolean earlier = false;
        for (Timers<?> each : timers) {
            earlier |= each.takeEarlier();
        }
        return earlier;
    }

    /**
     * Returns the digest of all tables and counters. Empty ones add nothing, so a Muster version that declares a new
     * one has the same digest until that one is used.
     */
    long digest() {
        long digest = 0;
        for (var table : tables.entrySet()) {
            digest += table.getValue().size() == 0
                    ? 0
                    : mix(table.getKey().hashCode(), table.getValue().digest());
        }
        for (var counter : counters.entrySet()) {
            digest += counter.getValue().value() == 0
                    ? 0
                    : mix(counter.getKey().hashCode(), counter.getValue().value());
        }
        return digest;
    }

    static long mix(long key, long value) {
        long mixed = (key + 1) * 0x9E3779B97F4A7C15L + value;
        mixed = (mixed ^ (mixed >>> 31)) * 0xD6E8FEB86659FD93L;
        return mixed ^ (mixed >>> 29);
    }

    /**
     * Captures the state for a snapshot. Empty tables and counters are left out, so a version of Muster that lacks one
     * can load the snapshot until it is used.
     */
    StateWriter freeze() {
        Map<String, Consumer<Packer>> numbers = new TreeMap<>();
        counters.forEach((name, counter) -> {
            long value = counter.value();
            if (value != 0) {
                numbers.put(name, out -> out.integer(value));
            }
        });
        Map<String, Consumer<Packer>> rows = new TreeMap<>();
        tables.forEach((name, table) -> {
            if (table.size() > 0) {
                rows.put(name, table.freeze());
            }
        });
        return sink -> {
            Packer out = new Packer(sink);
            out.array(3);
            out.integer(FORMAT);
            write(out, numbers);
            write(out, rows);
            out.end();
            out.flush();
        };
    }

    private static void write(Packer out, Map<String, Consumer<Packer>> parts) {
        out.map(parts.size());
        parts.forEach((name, part) -> {
            out.string(name);
            part.accept(out);
        });
        out.end();
    }

    void load(InputStream source) {
        tables.values().forEach(Rows::clear);
        counters.values().forEach(counter -> counter.set(0));
        Unpacker in = new Unpacker(source);
        if (in.array() != 3 || in.integer() != FORMAT) {
            throw newer("an unknown format");
        }
        for (int left = in.map(); left > 0; left--) {
            part(counters, in.string()).set(in.integer());
        }
        in.end();
        for (int left = in.map(); left > 0; left--) {
            part(tables, in.string()).load(in);
        }
        in.end();
        in.end();
        in.finish();
    }

    private static <T> T part(Map<String, T> parts, String name) {
        T part = parts.get(name);
        if (part == null) {
            throw newer("the unknown part '" + name + "'");
        }
        return part;
    }

    private static IllegalStateException newer(String what) {
        return new IllegalStateException(
                "the snapshot of a service has " + what + ": deploy the version of Muster that wrote it");
    }

    Map<String, Long> lastExpiries() {
        Map<String, Long> expiries = new TreeMap<>();
        tables.forEach((name, table) -> {
            if (table.size() > 0) {
                expiries.put(name, table.lastExpiry());
            }
        });
        return expiries;
    }
}
