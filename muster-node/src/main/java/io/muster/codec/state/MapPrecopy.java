package io.muster.codec.state;

import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.shape.MapShape;
import io.muster.codec.shape.Shape;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The large maps of some states at one moment, which a switch copies while writes continue. A state that is saved
 * against this precopy holds only their {@link MapChanges}. Only fields of a state count, not maps inside them.
 *
 * <pre>
 * copy = (str name of the state, the large fields as in {@link LiveState}), ... nil
 * </pre>
 *
 * <p>Confined to the thread that modifies the states, except for {@link #write}.
 */
final class MapPrecopy implements Precopy {
    private final List<Part> parts = new ArrayList<>();

    /** The large maps of one state, keyed by field index. {@code copy} has an encoder for each frozen map. */
    private record Part(
            String name, LiveState state, SortedMap<Integer, MapChanges> maps, List<Consumer<Packer>> copy) {}

    private MapPrecopy() {}

    /** Returns a precopy of the large maps in {@code states}, which is keyed by name, or null if there are none. */
    static @Nullable MapPrecopy of(SortedMap<String, LiveState> states) {
        MapPrecopy precopy = new MapPrecopy();
        states.forEach(precopy::add);
        return precopy.parts.isEmpty() ? null : precopy;
    }

    private void add(String name, LiveState state) {
        Part part = new Part(name, state, new TreeMap<>(), new ArrayList<>());
        for (int i = 0; i < state.fields().size(); i++) {
            Shape<?> shape = state.fields().get(i).codec().shape();
            Map<?, ?> map = state.patchable(i);
            MapChanges changes = map == null ? null : MapChanges.follow(shape, map);
            if (changes != null) {
                part.maps.put(i, changes);
                part.copy.add(out -> ((MapShape) shape).writeEntries(out, changes.frozen()));
            }
        }
        if (!part.maps.isEmpty()) {
            parts.add(part);
        }
    }

    @Override
    public void write(OutputStream to) {
        Packer out = new Packer(to);
        out.beExact();
        for (Part part : parts) {
            out.string(part.name);
            out.tuple(part.maps.size());
            part.maps
                    .keySet()
                    .forEach(i -> out.string(part.state.fields().get(i).storedId()));
            part.copy.forEach(map -> map.accept(out));
        }
        out.nil();
        out.flush();
    }

    @Override
    public void saveChanges(Precopy.Action save) throws IOException {
        parts.forEach(part -> part.state.writeChanges(part.maps));
        try {
            save.run();
        } finally {
            parts.forEach(part -> part.state.writeChanges(Map.of()));
        }
    }

    @Override
    public void close() {
        parts.forEach(part -> part.maps.values().forEach(MapChanges::close));
    }

    /** Loads the output of {@link #write} into the states of the same names. Reports unmatched data as lost. */
    static Precopy.Loaded load(InputStream from, Map<String, LiveState> states) {
        Unpacker in = new Unpacker(from);
        IdentityHashMap<LiveState, BitSet> filled = new IdentityHashMap<>();
        while (!in.nil()) {
            String name = in.string();
            LiveState state = states.get(name);
            if (state == null) {
                LiveState.skip(in, name);
            } else {
                filled.put(state, state.readCopy(in));
            }
        }
        in.finish();
        return load -> {
            filled.forEach(LiveState::keep);
            try {
                load.run();
            } finally {
                filled.keySet().forEach(state -> state.keep(new BitSet()));
            }
        };
    }
}
