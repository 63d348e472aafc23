package io.muster.service.collection.internal;

import io.muster.ServiceException;
import io.muster.codec.Codecs;
import io.muster.codec.TypeCodec;
import io.muster.codec.TypeOutline;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.type.Losses;
import io.muster.codes.ServiceCodes;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.TypeNames;
import io.muster.service.internal.UserValues;
import io.muster.service.internal.builds.Builds;
import io.muster.service.internal.builds.StoredPlace;
import io.muster.service.internal.builds.Unreadable;
import io.muster.service.internal.builds.WaitingWork;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the keys or the values of one collection at the caller.
 *
 * @param <T> the type of the keys or values
 */
final class Element<T> {
    static final int BYTES_MAX = 1 << 20;

    private static final Set<Class<?>> SIMPLE_KEYS = Set.of(
            String.class,
            Long.class,
            Integer.class,
            Short.class,
            Byte.class,
            Character.class,
            Boolean.class,
            UUID.class);

    private final TypeCodec<T> codec;
    private final Class<?> raw;
    private final String name;
    private final WaitingWork waiting;
    private final Builds builds;
    private final boolean mayChange;
    private final boolean mayRefuse;

    /** Whether this node has decoded a value and dropped a part that its classes lack. */
    private volatile boolean readPartly;

    Element(Codecs codecs, WaitingWork waiting, Type type, String role) {
        this.waiting = waiting;
        this.builds = waiting.builds();
        Type boxed = UserValues.boxed(type);
        this.name = TypeNames.of(boxed);
        this.codec = UserValues.codec(codecs, boxed, "its " + role);
        this.raw = rawOf(boxed);
        List<TypeOutline> outlines = codec.outlines();
        this.mayChange = !outlines.isEmpty();
        this.mayRefuse = !isOfJdk(boxed);
        builds.define(outlines);
    }

    private static boolean isOfJdk(Type type) {
        return switch (type) {
            case Class<?> plain -> plain.getClassLoader() == null;
            case ParameterizedType generic ->
                isOfJdk(generic.getRawType())
                        && Stream.of(generic.getActualTypeArguments()).allMatch(Element::isOfJdk);
            default -> false;
        };
    }

    /** Returns whether decoding runs classes of the application, which may refuse what another build has stored. */
    boolean mayRefuse() {
        return mayRefuse;
    }

    static Class<?> rawOf(Type type) {
        return switch (type) {
            case Class<?> plain -> plain;
            case ParameterizedType generic -> rawOf(generic.getRawType());
            default -> Object.class;
        };
    }

    /** Throws unless a type can be a key. Keys are compared by their bytes, so equal keys must have equal bytes. */
    static void checkKey(Type type, int depth) {
        Class<?> raw = rawOf(UserValues.boxed(type));
        if (raw.isRecord() && depth < 8) {
            Stream.of(raw.getRecordComponents()).forEach(part -> checkKey(part.getGenericType(), depth + 1));
        } else if (!raw.isEnum() && !SIMPLE_KEYS.contains(raw)) {
            throw new IllegalArgumentException(type.getTypeName()
                    + " cannot be part of a key. Use a string, an integer, a boolean, an enum, a UUID"
                    + " or a record of these");
        }
    }

    TypeCodec<T> codec() {
        return codec;
    }

    String name() {
        return name;
    }

    /** Returns the type check for collections that have this element as key and {@code values} as value. */
    TypeCheck checkWith(Element<?> values) {
        return new TypeCheck(
                builds,
                mayChange || values.mayChange
                        ? StoredPlace.of(name, Map.of("an element", List.of(codec, values.codec)))
                        : null);
    }

    Bytes encode(T value) {
        Objects.requireNonNull(value, "a replicated collection holds no null");
        if (mayChange) {
            builds.announce();
        }
        return UserValues.encode(
                () -> codec.encodeStored(value), name, BYTES_MAX, "a key or value of a collection may have 1 MiB");
    }

    /** Encodes the argument of a lookup, or returns null if its class cannot occur in the collection. */
    @SuppressWarnings("unchecked") // checked against the raw class
    @Nullable
    Bytes encodeQuery(@Nullable Object value) {
        return raw.isInstance(Objects.requireNonNull(value, "a replicated collection holds no null"))
                ? encode((T) value)
                : null;
    }

    /** Throws {@link Unreadable} if a value has a part that only a newer build can read. */
    void requireWhole(@Nullable Bytes bytes) {
        if (bytes != null && mayChange) {
            try {
                var _ = builds.<@Nullable T>read(() -> codec.decode(bytes.array()));
            } catch (MalformedValueException notNewer) {
                // Ignored: the caller gets this failure if it decodes the value.
            }
        }
    }

    /**
     * Returns whether only a newer build can read all of a value. If so, reports {@code what} as waiting for that
     * build.
     */
    boolean awaitsNewerBuild(String what, Bytes bytes) {
        try {
            requireWhole(bytes);
            return false;
        } catch (Unreadable newer) {
            waiting.report(what, what, newer.need(), newer.lacking());
            return true;
        }
    }

    /** Returns whether a newer build may have stored values that this node cannot read whole. */
    boolean outdated() {
        return mayChange && builds.outdated();
    }

    /**
     * Throws if the present value has a part that only a newer build can read, and this node has already decoded a
     * value incompletely. The caller may be writing back such an incomplete value.
     */
    void beforeOverwrite(Supplier<@Nullable Bytes> present) {
        if (readPartly && outdated()) {
            requireWhole(present.get());
        }
    }

    /** Decodes a value for a caller that only reads it. The fields of a newer build are left out. */
    T decode(Bytes bytes) {
        return decodeWith(() -> codec.decodeStored(bytes.array()));
    }

    /** Decodes a value for a watcher, which is offered it only once, even if its containers lose elements. */
    T decodeRemoved(Bytes bytes) {
        return decodeWith(() -> codec.decodeRemoved(bytes.array()));
    }

    private T decodeWith(Supplier<@Nullable T> decoder) {
        try {
            if (mayChange) {
                try (Losses losses = Losses.recordAlsoInJson()) {
                    T value = Objects.requireNonNull(decoder.get());
                    if (losses.names().isEmpty()) {
                        return value;
                    }
                    builds.requireEarlierProperties(losses.unacceptedProperties());
                    readPartly = true;
                    builds.note(losses.names());
                }
            }
            return Objects.requireNonNull(decoder.get());
        } catch (MalformedValueException e) {
            throw new ServiceException(
                    ServiceCodes.VALUE_MISMATCH,
                    ServiceException.Reason.MISUSE,
                    "a stored " + name + " does not fit its class: " + e.getMessage());
        }
    }

    /**
     * Returns a predicate that tests whether stored bytes represent {@code value}. Callers only get copies of stored
     * values, so a copy matches even if its class has no {@code equals}, or has changed since the bytes were written.
     */
    Predicate<Bytes> matcher(Object value) {
        Bytes encoded = encodeQuery(value);
        return stored -> {
            if (stored.equals(encoded)) {
                return true;
            }
            T decoded = decode(stored);
            return value.equals(decoded) || (encoded != null && Arrays.equals(codec.encode(decoded), encoded.array()));
        };
    }

    boolean isLong() {
        return raw == Long.class;
    }

    /** Returns whether this type is a record, whose encoding changes if its components change. */
    boolean isRecord() {
        return raw.isRecord();
    }

    /** Returns whether decoding {@code stored} as this type and encoding it again gives the same bytes. */
    boolean reproduces(Bytes stored) {
        try {
            return Arrays.equals(codec.encode(codec.decode(stored.array())), stored.array());
        } catch (MalformedValueException e) {
            return false;
        }
    }

    @Nullable
    T decodeOrNull(@Nullable Bytes bytes) {
        return bytes == null ? null : decode(bytes);
    }
}
