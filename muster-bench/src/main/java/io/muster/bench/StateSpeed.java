package io.muster.bench;

import io.muster.LargeMap;
import io.muster.codec.Codecs;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.state.Frozen;
import io.muster.codec.state.LiveState;
import io.muster.codec.state.ObjectState;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.lang.management.ManagementFactory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Measures the CPU time to capture, write and read the state of a bean. */
public final class StateSpeed {
    private static final int ROUNDS = 9;

    private StateSpeed() {}

    record Item(String name, int count, long changed) {}

    static final class Hashed {
        final Map<String, Integer> map = new HashMap<>();
    }

    static final class Sorted {
        final Map<String, Integer> map = new TreeMap<>();
    }

    static final class Large {
        final Map<String, Integer> map = new LargeMap<>();
    }

    static final class Records {
        final Map<Long, Item> map = new HashMap<>();
    }

    /** Prints the measurements, given an unused directory and the number of entries. */
    public static void main(String[] args) {
        int entries = args.length < 2 ? 1_000_000 : Integer.parseInt(args[1]);
        Hashed hashed = new Hashed();
        Sorted sorted = new Sorted();
        Large large = new Large();
        Records records = new Records();
        LiveState[] states = {state(hashed), state(sorted), state(large), state(records)};
        for (int i = 0; i < entries; i++) {
            // Scatter the keys, so that neighbors in the map are not adjacent in memory.
            long key = (i * 0x9E3779B97F4A7C15L) >>> 20;
            hashed.map.put("sku-" + key, i);
            sorted.map.put("sku-" + key, i);
            large.map.put("sku-" + key, i);
            records.map.put(key, new Item("item " + i, i, key));
        }
        String head = entries + " entries";
        System.out.printf("%-25s %10s %11s %11s %11s%n", head, "bytes", "freeze us", "write us", "read us");
        measure("HashMap<String, Integer>", states[0], state(new Hashed()));
        measure("TreeMap<String, Integer>", states[1], state(new Sorted()));
        measure("LargeMap<String, Integer>", states[2], state(new Large()));
        measure("HashMap<Long, record>", states[3], state(new Records()));
    }

    private static LiveState state(Object instance) {
        return ObjectState.find(new Codecs(List.of()), instance.getClass(), _ -> true, "")
                .of(instance);
    }

    private static void measure(String name, LiveState from, LiveState to) {
        long freeze = Long.MAX_VALUE;
        long write = Long.MAX_VALUE;
        long read = Long.MAX_VALUE;
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(1 << 20);
        for (int round = 0; round < ROUNDS; round++) {
            bytes.reset();
            long begin = now();
            Frozen frozen = Objects.requireNonNull(Frozen.of(from::write));
            long start = now();
            freeze = Math.min(freeze, start - begin);

            frozen.write(bytes);
            long written = now();
            to.read(new Unpacker(new ByteArrayInputStream(bytes.toByteArray())));
            write = Math.min(write, written - start);
            read = Math.min(read, now() - written);
        }
        System.out.printf("%-25s %10d %11d %11d %11d%n", name, bytes.size(), freeze / 1000, write / 1000, read / 1000);
    }

    private static long now() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }
}
