package io.muster.codec;

import io.muster.codec.msgpack.Format;
import io.muster.codec.shape.CollectionForms;
import io.muster.codec.shape.JsonLikeShape;
import io.muster.codec.shape.Shape;
import io.muster.codec.type.RemovedMembers;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds the stored types that a reading build would decode with a different meaning. Two types of one family, such as
 * two integers or two records, are compatible if their parts are. Any other pair is misread if the reader accepts the
 * MessagePack format of the writer.
 */
final class Misreadings {
    private static final int TEXTS_MAX = 20;

    private static final Set<String> INTEGERS =
            Set.of("byte", "Byte", "short", "Short", "int", "Integer", "long", "Long");

    /** The scalars that {@link JsonLikeShape} encodes as a declared type would. */
    private static final List<String> JSON_SCALARS = List.of("Boolean", "Long", "Double", "String", "BigDecimal");

    private final List<StoredType> written;
    private final List<StoredType> read;
    private final boolean alsoRefused;
    private final @Nullable Map<Integer, Set<String>> dropped;
    private final Set<String> texts = new LinkedHashSet<>();
    private final Set<Pair> seen = new HashSet<>();

    // A queue instead of recursion, because an untrusted description may be nested to any depth.
    private final Deque<Pair> pending = new ArrayDeque<>();

    /** The positions of a written and a read type. {@code where} names the innermost member or place that has them. */
    private record Pair(String where, int from, int to) {}

    /**
     * Prepares a comparison. With {@code alsoRefused}, it also lists the types whose values fail to decode.
     *
     * @param dropped the names that each read class gives up, by its position; null to list no renamed members
     */
    Misreadings(
            List<StoredType> written,
            List<StoredType> read,
            boolean alsoRefused,
            @Nullable Map<Integer, Set<String>> dropped) {
        this.dropped = dropped;
        this.alsoRefused = alsoRefused;
        this.written = written;
        this.read = read;
    }

    List<String> texts() {
        return List.copyOf(texts);
    }

    /** Compares the types at two positions, and all their parts. */
    void compare(String place, int from, int to) {
        add(place, from, to);
        while (!pending.isEmpty() && texts.size() < TEXTS_MAX) {
            Pair pair = pending.remove();
            StoredType writer = written.get(pair.from);
            StoredType reader = read.get(pair.to);
            if ((writer.kind() != StoredType.Kind.JSON || reader.kind() != StoredType.Kind.JSON) && anyMisread(pair)) {
                texts.add(RemovedMembers.printable(pair.where) + " from " + RemovedMembers.printable(writer.name())
                        + " to " + RemovedMembers.printable(reader.name()));
            }
            if (dropped != null && writer.kind() == StoredType.Kind.OBJECT && reader.kind() == writer.kind()) {
                findRename(writer, reader, dropped.getOrDefault(pair.to, Set.of()));
            }
        }
    }

    /** Lists a member that the reader has lost while it has gained another; see {@link RemovedMembers#check}. */
    private void findRename(StoredType writer, StoredType reader, Set<String> givenUp) {
        // A member with a former name is stored under that name.
        Map<String, String> stored = new TreeMap<>();
        writer.parts().forEach((accepted, part) -> {
            if (!accepted.equals(part.name()) || !stored.containsKey(part.name())) {
                stored.merge(part.name(), accepted, (first, next) -> isKnown(first, part, reader) ? first : next);
            }
        });
        Set<StoredType.Part> gained = new LinkedHashSet<>(reader.parts().values());
        stored.values().forEach(name -> gained.remove(reader.parts().get(name)));
        for (String name : stored.values()) {
            if (!gained.isEmpty() && !reader.parts().containsKey(name) && !givenUp.contains(name)) {
                String old = RemovedMembers.printable(name);
                texts.add(reader.name() + "." + old + " to "
                        + gained.iterator().next().name() + " without @Formerly(\"" + old + "\") or @Dropped(\"" + old
                        + "\")");
            }
        }
    }

    /** Returns whether a name is a former one of a written member, and the reader accepts it. */
    private static boolean isKnown(String name, StoredType.Part written, StoredType reader) {
        return !name.equals(written.name()) && reader.parts().containsKey(name);
    }

    private void add(String where, int from, int to) {
        Pair pair = new Pair(where, from, to);
        if (seen.add(pair)) {
            pending.add(pair);
        }
    }

    private boolean anyMisread(Pair pair) {
        boolean misread = false;
        boolean refusalCounts = alsoRefused
                && format(written.get(pair.from)) != Format.OTHER
                && format(read.get(pair.to)) != Format.OTHER;
        for (StoredType writer : alternatives(written, pair.from)) {
            for (StoredType reader : alternatives(read, pair.to)) {
                misread |= isMisread(pair.where, writer, reader, refusalCounts);
            }
        }
        return misread;
    }

    /** Returns the types that a JSON value can have, or else the type itself. */
    private static List<StoredType> alternatives(List<StoredType> types, int position) {
        StoredType type = types.get(position);
        if (type.kind() != StoredType.Kind.JSON) {
            return List.of(type);
        }
        List<StoredType> all = new ArrayList<>();
        JSON_SCALARS.forEach(name -> all.add(new StoredType(StoredType.Kind.SCALAR, name, List.of(), new TreeMap<>())));
        all.add(new StoredType(StoredType.Kind.ARRAY, "", List.of(position), new TreeMap<>()));
        all.add(new StoredType(StoredType.Kind.MAP, "", List.of(position, position), new TreeMap<>()));
        return Collections.unmodifiableList(all);
    }

    /** Returns whether a pair is misread itself, and queues those of its parts that correspond. */
    private boolean isMisread(String where, StoredType writer, StoredType reader, boolean refusalCounts) {
        if (isSequence(writer) && isSequence(reader)) {
            add(where, element(writer), element(reader));
            // Reading another sequence as a set is a misreading, because the set drops duplicates.
            return reader.kind() == StoredType.Kind.SET
                    && writer.kind() != StoredType.Kind.SET
                    && !Collections.disjoint(formats(written, element(writer)), formats(read, element(reader)));
        }
        if (writer.kind() == reader.kind()
                && (writer.kind() == StoredType.Kind.OBJECT || writer.kind() == StoredType.Kind.SEALED)) {
            reader.parts().forEach((name, part) -> {
                StoredType.Part stored = writer.parts().get(name);
                if (stored != null) {
                    add(reader.name() + "." + part.name(), stored.type(), part.type());
                }
            });
            return false;
        }
        if (format(writer) == Format.MAP && format(reader) == Format.MAP) {
            return isMisreadAsMap(where, writer, reader);
        }
        return !converts(writer, reader) && (refusalCounts || fits(writer, reader));
    }

    /** Compares two maps, or a map with an object, whose members correspond to the entries. */
    private boolean isMisreadAsMap(String where, StoredType writer, StoredType reader) {
        if (writer.kind() == reader.kind()) {
            add(where, writer.elements().getFirst(), reader.elements().getFirst());
            add(where, element(writer), element(reader));
            return false;
        }
        boolean toMap = reader.kind() == StoredType.Kind.MAP;
        StoredType object = toMap ? writer : reader;
        List<StoredType> types = toMap ? read : written;
        int key = (toMap ? reader : writer).elements().getFirst();
        if (!formats(types, key).contains(Format.STRING)) {
            return false;
        }
        for (StoredType.Part part : object.parts().values()) {
            add(
                    object.name() + "." + part.name(),
                    toMap ? part.type() : element(writer),
                    toMap ? element(reader) : part.type());
        }
        return types.get(key).kind() != StoredType.Kind.JSON && !isText(types.get(key));
    }

    private static boolean converts(StoredType writer, StoredType reader) {
        if (format(writer) == Format.STRING && format(reader) == Format.STRING && !is(reader, "Locale")) {
            // The reader keeps the text or rejects it. Only Locale accepts any text and drops what it does not know.
            return isText(writer) || isText(reader) || writer.name().equals(reader.name());
        }
        if (writer.kind() != StoredType.Kind.SCALAR || reader.kind() != StoredType.Kind.SCALAR) {
            return false;
        }
        return family(writer).equals(family(reader)) || (is(writer, "Date") && is(reader, "Instant"));
    }

    private static String family(StoredType scalar) {
        return switch (scalar.name()) {
            case "boolean", "Boolean" -> "boolean";
            case "char", "Character" -> "char";
            case "float", "Float", "double", "Double" -> "double";
            default -> INTEGERS.contains(scalar.name()) ? "long" : scalar.name();
        };
    }

    /** Returns whether the reader accepts the format of the writer, and the formats of the elements of an array. */
    private boolean fits(StoredType writer, StoredType reader) {
        Format format = format(writer);
        if (format != format(reader)) {
            return fitsWithForm(writer, reader);
        }
        if (format != Format.ARRAY) {
            return format != Format.OTHER;
        }
        List<Set<Format>> from = slots(written, writer);
        List<Set<Format>> to = slots(read, reader);
        if (!isSequence(writer) && !isSequence(reader) && from.size() != to.size()) {
            return false;
        }
        for (int i = 0; i < Math.max(from.size(), to.size()); i++) {
            if (Collections.disjoint(from.get(i % from.size()), to.get(i % to.size()))) {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns whether the reader accepts a value's snapshot form, which may encode a collection as a map, or a map as
     * an array; see {@link CollectionForms}.
     */
    private boolean fitsWithForm(StoredType writer, StoredType reader) {
        if ((writer.kind() == StoredType.Kind.LIST || writer.kind() == StoredType.Kind.SET)
                && reader.kind() == StoredType.Kind.MAP) {
            return formats(read, reader.elements().getFirst()).contains(Format.STRING)
                    && formats(read, element(reader)).contains(Format.ARRAY);
        }
        return writer.kind() == StoredType.Kind.MAP
                && isSequence(reader)
                && read.get(element(reader)).kind() == StoredType.Kind.JSON;
    }

    /** Returns the possible formats of each element of a tuple, or those of all elements of a sequence. */
    private static List<Set<Format>> slots(List<StoredType> types, StoredType type) {
        if (isSequence(type)) {
            return List.of(formats(types, element(type)));
        }
        if (type.kind() == StoredType.Kind.SEALED) {
            Set<Format> bodies = EnumSet.noneOf(Format.class);
            type.parts().values().forEach(variant -> bodies.addAll(formats(types, variant.type())));
            return List.of(Set.of(Format.STRING), bodies);
        }
        return scalarFormats(type.name()).stream().map(Set::of).toList();
    }

    private static Set<Format> formats(List<StoredType> types, int position) {
        Set<Format> formats = EnumSet.noneOf(Format.class);
        alternatives(types, position).forEach(type -> formats.add(format(type)));
        return formats;
    }

    private static Format format(StoredType type) {
        return switch (type.kind()) {
            case OPAQUE, JSON -> Format.OTHER;
            case ENUM -> Format.STRING;
            case OBJECT, MAP -> Format.MAP;
            case SEALED, ARRAY, LIST, SET -> Format.ARRAY;
            case SCALAR -> {
                List<Format> formats = scalarFormats(type.name());
                yield formats.size() == 1 ? formats.getFirst() : Format.ARRAY;
            }
        };
    }

    /** Returns the format of a scalar, or the formats of the elements if it is a tuple; see {@link Shape}. */
    private static List<Format> scalarFormats(String name) {
        return switch (name) {
            case "boolean", "Boolean" -> List.of(Format.BOOLEAN);
            case "char", "Character", "LocalDate", "LocalTime", "Year", "ZoneOffset" -> List.of(Format.INTEGER);
            case "float", "Float", "double", "Double" -> List.of(Format.DOUBLE);
            case "String", "ZoneId", "URI", "Currency", "Locale" -> List.of(Format.STRING);
            case "byte[]", "BitSet", "BigInteger", "UUID" -> List.of(Format.BINARY);
            case "BigDecimal" -> List.of(Format.BINARY, Format.INTEGER);
            case "Instant", "Date", "Duration", "LocalDateTime", "OffsetTime", "YearMonth", "MonthDay" ->
                Collections.nCopies(2, Format.INTEGER);
            case "OffsetDateTime", "Period" -> Collections.nCopies(3, Format.INTEGER);
            case "ZonedDateTime" -> List.of(Format.INTEGER, Format.INTEGER, Format.INTEGER, Format.STRING);
            default -> List.of(INTEGERS.contains(name) ? Format.INTEGER : Format.OTHER);
        };
    }

    private static boolean isSequence(StoredType type) {
        return type.kind().elements == 1;
    }

    /** Returns the position of a sequence's element type, or of a map's value type. */
    private static int element(StoredType type) {
        return type.elements().getLast();
    }

    private static boolean isText(StoredType type) {
        return type.kind() == StoredType.Kind.ENUM || is(type, "String");
    }

    private static boolean is(StoredType type, String scalar) {
        return type.kind() == StoredType.Kind.SCALAR && type.name().equals(scalar);
    }
}
