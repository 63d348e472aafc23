package io.muster.codec;

import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.shape.ArrayShape;
import io.muster.codec.shape.AtomicShape;
import io.muster.codec.shape.CollectionShape;
import io.muster.codec.shape.EnumShape;
import io.muster.codec.shape.JsonLikeShape;
import io.muster.codec.shape.JsonShape;
import io.muster.codec.shape.MapShape;
import io.muster.codec.shape.Members;
import io.muster.codec.shape.ObjectShape;
import io.muster.codec.shape.OptionalShape;
import io.muster.codec.shape.RecordShape;
import io.muster.codec.shape.Scalar;
import io.muster.codec.shape.Scalars;
import io.muster.codec.shape.Shape;
import io.muster.codec.shape.StoredNames;
import io.muster.codec.shape.SumShape;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Describes the types with which one build writes its values. The encoding has no type tags, so only a comparison of
 * two descriptions shows that a build would give stored bytes another meaning. Immutable.
 *
 * <pre>
 * description = int count, type, ..., int count, (str place, int count, int position, ...), ...
 * type        = str kind, str name, int count, int position, ..., int count, part, ...
 * part        = str accepted name, str name, int position
 * </pre>
 */
public final class StoredTypes {
    private final List<StoredType> types;
    private final SortedMap<String, List<Integer>> places;

    /** The derived JSON properties. They are not encoded, so a decoded description has none. */
    private final Set<String> derived;

    /** The constants of the enums that are keys of a map. They are not encoded either. */
    private final Set<String> keyConstants;

    /** The names that each class gives up, by its position. They are not encoded either. */
    private final Map<Integer, Set<String>> dropped;

    /** The result of {@link #keysOfAbsent}, which is not encoded either. */
    private final SortedMap<String, List<Long>> keysOfAbsent;

    private StoredTypes(
            List<StoredType> types,
            SortedMap<String, List<Integer>> places,
            Set<String> derived,
            Set<String> keyConstants,
            Map<Integer, Set<String>> dropped,
            SortedMap<String, List<Long>> keysOfAbsent) {
        this.keysOfAbsent = keysOfAbsent;
        this.keyConstants = Set.copyOf(keyConstants);
        this.dropped = Map.copyOf(dropped);
        this.derived = Set.copyOf(derived);
        this.types = List.copyOf(types);
        this.places = places;
    }

    /**
     * Describes the types of some places, which are the fields and methods whose values are stored.
     *
     * @param places the codec of each field, or the codecs of each method's arguments, under each accepted name
     */
    public static StoredTypes of(SortedMap<String, List<TypeCodec<?>>> places) {
        Builder builder = new Builder();
        SortedMap<String, List<Integer>> positions = new TreeMap<>();
        places.forEach((place, codecs) -> positions.put(
                place,
                codecs.stream().map(codec -> builder.visit(codec.shape())).toList()));
        return new StoredTypes(
                builder.types, positions, builder.derived, builder.keyConstants, builder.dropped, builder.keysOfAbsent);
    }

    /**
     * Returns the parts whose values, written with these types, a reader could decode with another meaning. A change
     * that converts the values is not listed, and neither is one that decoding refuses.
     *
     * @return at most 20 texts such as {@code Order.due from LocalDateTime to Instant}
     */
    public List<String> misreadBy(StoredTypes reader) {
        return compare(reader, new Misreadings(types, reader.types, false, null));
    }

    /**
     * Like {@link #misreadBy}, and also returns the parts whose values a reader would fail to decode.
     *
     * @param renames whether to list the members that the reader refuses because it seems to have renamed them
     */
    public List<String> unreadableBy(StoredTypes reader, boolean renames) {
        return compare(reader, new Misreadings(types, reader.types, true, renames ? reader.dropped : null));
    }

    private List<String> compare(StoredTypes reader, Misreadings found) {
        places.forEach((place, written) -> {
            List<Integer> read = reader.places.get(place);
            // Skip a changed number of arguments, because decoding rejects it.
            if (read != null && read.size() == written.size()) {
                for (int i = 0; i < written.size(); i++) {
                    found.compare(place, written.get(i), read.get(i));
                }
            }
        });
        return found.texts();
    }

    /** Returns whether a field or a call of that name is stored. */
    public boolean has(String place) {
        return places.containsKey(place);
    }

    /** Returns the names of the fields or calls, in order. */
    public List<String> places() {
        return List.copyOf(places.keySet());
    }

    /** Returns the simple name of the first type of a place, or the empty string. */
    public String typeOf(String place) {
        List<Integer> positions = places.getOrDefault(place, List.of());
        return positions.isEmpty() ? "" : types.get(positions.getFirst()).name();
    }

    /** Returns the JSON properties that these types write but do not read, such as {@code Order.total}. */
    public Set<String> derivedProperties() {
        return derived;
    }

    /** Returns the constants of the enums that are keys of a map, such as {@code Status.OPEN}. */
    public Set<String> keyConstants() {
        return keyConstants;
    }

    /** Returns the results of {@link RecordShape#keyOfAbsent} by the simple name of their class. */
    public SortedMap<String, List<Long>> keysOfAbsent() {
        return keysOfAbsent;
    }

    /** Returns whether a class of that simple name is stored. */
    public boolean hasClass(String name) {
        return types.stream()
                .anyMatch(type ->
                        type.kind() == StoredType.Kind.OBJECT && type.name().equals(name));
    }

    /** Returns the encoded description. Equal builds give equal bytes. */
    public byte[] encode() {
        Packer out = new Packer();
        out.integer(types.size());
        for (StoredType type : types) {
            out.string(type.kind().name());
            out.string(type.name());
            writePositions(out, type.elements());
            out.integer(type.parts().size());
            type.parts().forEach((accepted, part) -> {
                out.string(accepted);
                out.string(part.name());
                out.integer(part.type());
            });
        }
        out.integer(places.size());
        places.forEach((place, positions) -> {
            out.string(place);
            writePositions(out, positions);
        });
        return out.toByteArray();
    }

    private static void writePositions(Packer out, List<Integer> positions) {
        out.integer(positions.size());
        positions.forEach(out::integer);
    }

    /**
     * Decodes an untrusted description. A kind of type that only a later version knows is never reported as misread.
     *
     * @throws MalformedValueException if the bytes are no description
     */
    public static StoredTypes decode(byte[] bytes) {
        Unpacker in = new Unpacker(bytes);
        int count = in.integer(0, bytes.length);
        List<StoredType> types = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            String kindName = in.string();
            StoredType.Kind kind = Stream.of(StoredType.Kind.values())
                    .filter(known -> known.name().equals(kindName))
                    .findFirst()
                    .orElse(StoredType.Kind.OPAQUE);
            StoredType type = new StoredType(kind, in.string(), readPositions(in, count), new TreeMap<>());
            if (type.elements().size() < kind.elements) {
                throw in.malformed("the element types of a " + kind + " are missing");
            }
            for (int left = in.integer(0, bytes.length); left > 0; left--) {
                type.parts().put(in.string(), new StoredType.Part(in.string(), in.integer(0, count - 1)));
            }
            types.add(type);
        }
        SortedMap<String, List<Integer>> places = new TreeMap<>();
        for (int left = in.integer(0, bytes.length); left > 0; left--) {
            places.put(in.string(), readPositions(in, count));
        }
        in.finish();
        return new StoredTypes(types, places, Set.of(), Set.of(), Map.of(), new TreeMap<>());
    }

    private static List<Integer> readPositions(Unpacker in, int types) {
        List<Integer> positions = new ArrayList<>();
        for (int left = in.integer(0, Integer.MAX_VALUE); left > 0; left--) {
            positions.add(in.integer(0, types - 1));
        }
        return positions;
    }

    /** Lists the types of shapes. It visits parts in sorted order, so equal builds get equal lists. */
    private static final class Builder {
        private final List<StoredType> types = new ArrayList<>();
        private final IdentityHashMap<Shape<?>, Integer> classes = new IdentityHashMap<>();
        private final Map<StoredType, Integer> others = new HashMap<>();
        private final Set<String> derived = new HashSet<>();
        private final Set<String> keyConstants = new HashSet<>();
        private final Map<Integer, Set<String>> dropped = new HashMap<>();
        private final SortedMap<String, List<Long>> keysOfAbsent = new TreeMap<>();

        int visit(Shape<?> shape) {
            Integer known = classes.get(shape);
            if (known != null) {
                return known;
            }
            return switch (shape) {
                case RecordShape record -> object(shape, record.members());
                case ObjectShape object -> object(shape, object.members());
                case SumShape sum -> sealed(sum);
                case OptionalShape<?> optional -> visit(optional.inner());
                case AtomicShape atomic -> visit(atomic.inner());
                case EnumShape<?> constants ->
                    add(StoredType.Kind.ENUM, constants.type().getSimpleName());
                case ArrayShape array ->
                    add(StoredType.Kind.ARRAY, array.element().getSimpleName() + "[]", array.inner());
                case CollectionShape collection ->
                    add(
                            Set.class.isAssignableFrom(collection.declared())
                                    ? StoredType.Kind.SET
                                    : StoredType.Kind.LIST,
                            collection.declared().getSimpleName(),
                            collection.inner());
                case MapShape map -> {
                    Shape<?> key = map.key();
                    if (key instanceof EnumShape<?> keys) {
                        keys.acceptedNames()
                                .forEach(name -> keyConstants.add(keys.type().getSimpleName() + "." + name));
                    }
                    yield add(StoredType.Kind.MAP, map.declared().getSimpleName(), key, map.inner());
                }
                case Scalar<?> scalar -> add(StoredType.Kind.SCALAR, Scalars.nameOf(scalar));
                case JsonLikeShape _ -> add(StoredType.Kind.JSON, "Object");
                case JsonShape json -> {
                    derived.addAll(json.members().derivedProperties());
                    yield add(StoredType.Kind.JSON, "JSON");
                }
                default -> add(StoredType.Kind.OPAQUE, "");
            };
        }

        private int add(StoredType.Kind kind, String name, Shape<?>... elements) {
            List<Integer> positions = Stream.of(elements).map(this::visit).toList();
            return others.computeIfAbsent(new StoredType(kind, name, positions, new TreeMap<>()), type -> {
                types.add(type);
                return types.size() - 1;
            });
        }

        private int object(Shape<?> shape, Members members) {
            Map<StoredNames, Shape<?>> parts = new HashMap<>();
            List<Long> keys = new ArrayList<>();
            for (int i = 0; i < members.count(); i++) {
                parts.put(members.member(i).names(), members.member(i).shape());
                if (shape instanceof RecordShape record) {
                    record.keyOfAbsent(i).ifPresent(keys::add);
                }
            }
            // A key does not tell two classes with one simple name apart.
            keysOfAbsent.merge(
                    members.owner(),
                    keys,
                    (others, own) -> own.stream().filter(others::contains).toList());
            int position = addClass(shape, StoredType.Kind.OBJECT, members.owner(), parts);
            dropped.put(position, members.dropped());
            return position;
        }

        private int sealed(SumShape sum) {
            Map<StoredNames, Shape<?>> parts = new HashMap<>();
            sum.variants().forEach((type, shape) -> parts.put(StoredNames.of(type), shape));
            return addClass(sum, StoredType.Kind.SEALED, sum.name(), parts);
        }

        /** Visits the parts after the position of the class is known, because they may refer to it. */
        private int addClass(Shape<?> shape, StoredType.Kind kind, String name, Map<StoredNames, Shape<?>> parts) {
            StoredType type = new StoredType(kind, name, List.of(), new TreeMap<>());
            int position = types.size();
            types.add(type);
            classes.put(shape, position);
            SortedMap<StoredNames, Shape<?>> sorted = new TreeMap<>(Comparator.comparing(StoredNames::current));
            sorted.putAll(parts);
            sorted.forEach((names, partShape) -> {
                StoredType.Part part = new StoredType.Part(names.current(), visit(partShape));
                names.accepted().forEach(accepted -> type.parts().put(accepted, part));
            });
            return position;
        }
    }
}
