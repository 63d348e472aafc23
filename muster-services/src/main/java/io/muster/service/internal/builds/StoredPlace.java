package io.muster.service.internal.builds;

import io.muster.codec.StoredTypes;
import io.muster.codec.TypeCodec;
import io.muster.codec.msgpack.MalformedValueException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A place in which a service stores values, such as one collection, with the types that this node has for them. An
 * instance belongs to one node, and is thread-safe.
 */
public final class StoredPlace {
    private final String name;
    private final StoredTypes types;
    private final String encoded;
    private final List<TypeCodec<?>> codecs;

    /** Shared with the other places of these types, because computing it reads class files. */
    private final AtomicReference<@Nullable ValueCode> code;

    private volatile @Nullable Definition definition;

    /**
     * The revision of the build history at which these types were last found to be compatible. {@code recordedAt} is
     * the revision at which they last needed no further recording.
     */
    volatile long checkedAt = -1;

    volatile long recordedAt = -1;

    private StoredPlace(
            String name,
            StoredTypes types,
            String encoded,
            List<TypeCodec<?>> codecs,
            AtomicReference<@Nullable ValueCode> code) {
        this.codecs = codecs;
        this.code = code;
        this.name = name;
        this.types = types;
        this.encoded = encoded;
    }

    /**
     * Describes a place. All names are stored, and appear in messages.
     *
     * @param parts the codecs by the role of their values, such as "the input"
     */
    public static StoredPlace of(String name, Map<String, List<TypeCodec<?>>> parts) {
        SortedMap<String, List<TypeCodec<?>>> sorted = new TreeMap<>(parts);
        StoredTypes types = StoredTypes.of(sorted);
        return new StoredPlace(
                name,
                types,
                Base64.getEncoder().encodeToString(types.encode()),
                sorted.values().stream().flatMap(List::stream).toList(),
                new AtomicReference<>());
    }

    /** Describes a place that holds values of one type. */
    public static StoredPlace of(String name, TypeCodec<?> codec) {
        return of(name, Map.of("the value", List.of(codec)));
    }

    /** Returns another place with the same types. */
    public StoredPlace named(String other) {
        return new StoredPlace(other, types, encoded, codecs, code);
    }

    String name() {
        return name;
    }

    ValueCode code() {
        return Objects.requireNonNull(code.updateAndGet(known -> known != null ? known : ValueCode.of(codecs)));
    }

    /** Returns the entry of the history which says that the place holds values of these types. */
    Definition definition() {
        Definition known = definition;
        if (known == null) {
            known = Definition.storedTypes(name, encoded);
            definition = known;
        }
        return known;
    }

    /** Returns the first part that this node would misread in values of the recorded types {@code written}, if any. */
    Optional<String> misread(Definition written) {
        return firstChange(written, other -> other.misreadBy(types));
    }

    /** Like {@link #misread}, but also returns a part that fails to decode, and with {@code renames} a renamed one. */
    Optional<String> unreadable(Definition written, boolean renames) {
        return firstChange(written, other -> other.unreadableBy(types, renames));
    }

    private Optional<String> firstChange(Definition written, Function<StoredTypes, List<String>> changes) {
        String theirs = written.members().getFirst();
        if (theirs.equals(encoded)) {
            return Optional.empty();
        }
        try {
            return changes.apply(StoredTypes.decode(Base64.getDecoder().decode(theirs))).stream()
                    .findFirst();
        } catch (IllegalArgumentException | MalformedValueException unknownForm) {
            // A later version may describe types in another form. That must not stop this node.
            return Optional.empty();
        }
    }
}
