package io.muster.service.workflow.internal;

import io.muster.codec.ArgumentsCodec;
import io.muster.codec.Codecs;
import io.muster.codec.FailureCodec;
import io.muster.codec.TypeCodec;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.type.Added;
import io.muster.codec.type.CodecProblem;
import io.muster.codec.type.TypeVariables;
import io.muster.codec.view.JsonValues;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Levels;
import io.muster.service.internal.Names;
import io.muster.service.internal.ServiceCodecs;
import io.muster.service.internal.TypeNames;
import io.muster.service.internal.builds.Builds;
import io.muster.service.internal.builds.StoredPlace;
import io.muster.service.internal.builds.Unreadable;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Encodes the application's values, within the size limit. This class is thread-safe. */
public final class Payloads {
    /** The largest encoded input, argument list, result or signal. */
    public static final int BYTES_MAX = 256 << 10;

    private static final TypeCodec<Signal> SIGNALS = ServiceCodecs.of(Signal.class);

    private final Codecs codecs = new Codecs();
    private final Builds builds;
    private final Map<Class<?>, TypeCodec<Object>> signalCodecs = new ConcurrentHashMap<>();

    private final Map<Class<?>, StoredPlace> signalTypes = new ConcurrentHashMap<>();
    private final Set<String> sensitive = ConcurrentHashMap.newKeySet();

    /**
     * A value whose writer does not know the reader's type: a signal, a request, an answer, a published value or a
     * checkpoint. It is encoded by its class, whose name goes with it.
     *
     * @param type the simple name of the class
     * @param value the encoded value
     * @param formerly the first name of a renamed class, or null
     * @param request the id of a request, or null
     */
    public record Signal(
            String type,
            Bytes value,

            @Added(level = Levels.JOBS_AND_RETRIES) @Nullable
            String formerly,

            @Added(level = Levels.JOBS_AND_RETRIES) @Nullable
            String request) {
        /** Decodes the envelope. */
        public static Signal of(Bytes bytes) {
            return Objects.requireNonNull(SIGNALS.decode(bytes.array()));
        }

        /** Returns the encoded envelope as a request. */
        public Bytes asRequest(String id) {
            return Bytes.of(SIGNALS.encode(new Signal(type, value, formerly, id)));
        }
    }

    Payloads() {
        this(new Builds());
    }

    Payloads(Builds builds) {
        this.builds = builds;
    }

    /** See {@link Builds#declare}. */
    void declare(StoredPlace place) {
        builds.declare(place);
    }

    /** See {@link Builds#beforeRead}. */
    void beforeRead(StoredPlace place) {
        builds.beforeRead(place);
    }

    /** See {@link Builds#beforeWrite}. */
    void beforeWrite(StoredPlace place) {
        builds.beforeWrite(place);
    }

    /** Encodes a signal or a request. It may throw {@link Unreadable}. */
    Bytes signal(String name, Object value) {
        Bytes encoded = typed("signal '" + name + "'", value);
        builds.beforeWrite(signalPlace(name, classOf(value)));
        return encoded;
    }

    /** Returns the stored place of a signal, by name and class, because one name can be used with several classes. */
    private StoredPlace signalPlace(String name, Class<?> type) {
        return signalTypes
                .computeIfAbsent(type, _ -> StoredPlace.of(name, signalCodec(type)))
                .named("signal<" + TypeNames.of(type) + "> '" + name + "'");
    }

    private static Class<?> classOf(Object value) {
        return value instanceof Enum<?> constant ? constant.getDeclaringClass() : value.getClass();
    }

    /** Returns a codec, or throws {@link IllegalArgumentException} with the remedy. */
    synchronized TypeCodec<Object> codec(Type type, String where) {
        refuse(codecs.problems(type, where));
        TypeCodec<Object> codec = codecs.of(type, where);
        builds.define(codec.outlines());
        sensitive.addAll(codec.sensitiveFields());
        return codec;
    }

    synchronized ArgumentsCodec arguments(Method method, TypeVariables variables, String where) {
        Type[] types = variables.resolve(method.getGenericParameterTypes());
        String[] names =
                Stream.of(method.getParameters()).map(Parameter::getName).toArray(String[]::new);
        refuse(IntStream.range(0, types.length)
                .mapToObj(i -> codecs.problems(types[i], where + "(" + names[i] + ")"))
                .flatMap(List::stream)
                .toList());
        ArgumentsCodec codec = codecs.arguments(method, types, names, where);
        builds.define(codec.outlines());
        sensitive.addAll(codec.sensitiveFields());
        return codec;
    }

    /** Returns the descriptions of the sensitive fields of all types that this node has used. The set only grows. */
    public Set<String> sensitiveFields() {
        return Collections.unmodifiableSet(sensitive);
    }

    synchronized FailureCodec failures(Class<?> type) {
        return codecs.failures(List.of(type), type.getSimpleName());
    }

    private static void refuse(List<CodecProblem> problems) {
        if (!problems.isEmpty()) {
            throw new IllegalArgumentException(
                    problems.stream().map(CodecProblem::toString).collect(Collectors.joining("\n")));
        }
    }

    static Bytes encode(String what, Supplier<byte[]> encoder) {
        byte[] bytes;
        try {
            bytes = encoder.get();
        } catch (NotEncodableException e) {
            throw Refusals.invalid(what + " cannot be encoded: " + e.getMessage());
        }
        if (bytes.length > BYTES_MAX) {
            throw Refusals.invalid(what + " has " + bytes.length + " bytes, and the limit is " + BYTES_MAX
                    + ": store the data elsewhere and pass a reference");
        }
        return Bytes.of(bytes);
    }

    static @Nullable Object decode(String what, TypeCodec<Object> codec, Bytes bytes) {
        try {
            return codec.decode(bytes.array());
        } catch (MalformedValueException e) {
            throw misfit(what, codec, e);
        }
    }

    private static RuntimeException misfit(String what, TypeCodec<Object> codec, MalformedValueException e) {
        return Refusals.invalid(what + " does not decode as " + codec.type().getTypeName() + ": " + e.getMessage());
    }

    /** Like {@link #decode}, but throws {@link Unreadable} if a part of the value needs a newer build. */
    @Nullable
    Object decodeWhole(String what, TypeCodec<Object> codec, Bytes bytes) {
        try {
            return builds.<@Nullable Object>read(() -> codec.decodeStored(bytes.array()));
        } catch (MalformedValueException e) {
            throw misfit(what, codec, e);
        }
    }

    /** Throws {@link Unreadable} if this node would misread a signal, or lose a part of it. */
    void requireWhole(String name, Class<?> type, Bytes bytes) {
        Signal signal = Signal.of(bytes);
        Class<?> sent = SignalTypes.named(signal, type).orElse(null);
        if (sent == null) {
            return;
        }
        builds.beforeRead(signalPlace(name, sent));
        try {
            TypeCodec<Object> codec = signalCodec(sent);
            var _ = builds.<@Nullable Object>read(
                    () -> codec.decode(signal.value().array()));
        } catch (MalformedValueException notNewer) {
            // Ignored: the caller decodes the signal again, and reports the failure.
        }
    }

    /** Encodes a value as a {@code Signal}, with the name of its class. {@code what} names it in errors. */
    Bytes typed(String what, Object value) {
        Class<?> type = classOf(value);
        Bytes encoded = encode(what, () -> signalCodec(type).encode(value));
        builds.announce();
        return Bytes.of(SIGNALS.encode(new Signal(type.getSimpleName(), encoded, SignalTypes.formerName(type), null)));
    }

    @SuppressWarnings("unchecked") // decoded by the codec of the type or of a subtype; Class.cast rejects primitives
    <T> T typed(String name, Class<T> type, Bytes bytes) {
        Signal signal = Signal.of(bytes);
        // Falls back to the expected type: at command level 1, code could receive a signal of another type.
        Class<?> sent = SignalTypes.named(signal, type).orElse(type);
        String what = name + " of type " + signal.type();
        return (T) Objects.requireNonNull(decode(what, signalCodec(sent), signal.value()));
    }

    /** Returns the values of the sensitive fields in a value that {@code typed} has decoded. */
    List<String> secrets(Object value, Bytes bytes) {
        TypeCodec<Object> codec = signalCodecs.get(value.getClass());
        return codec == null
                ? List.of()
                : JsonValues.secrets(codec, Signal.of(bytes).value().array());
    }

    /** Decodes a value of {@link #typed(String, Object)}, and refuses one of another type. */
    <T> T checked(String what, Class<T> type, Bytes bytes) {
        if (mismatch(type, bytes) != null) {
            throw Refusals.invalid(
                    what + " has the type " + Names.shown(Signal.of(bytes).type(), 100) + ", not "
                            + type.getSimpleName() + ": ask for that type");
        }
        return typed(what, type, bytes);
    }

    /** Returns why a signal is not of the type that the code expects, or null if it is. */
    @Nullable
    String mismatch(Class<?> type, Bytes bytes) {
        Signal signal = Signal.of(bytes);
        if (SignalTypes.named(signal, type).isPresent()
                || (SignalTypes.convertible(signal.type(), type) && decodes(type, signal.value()))) {
            return null;
        }
        builds.requireNotNewer(signal.type());
        return "the signal has the type " + Names.shown(signal.type(), 100) + ", and the code expects "
                + type.getSimpleName();
    }

    private boolean decodes(Class<?> type, Bytes value) {
        try {
            return signalCodec(type).decode(value.array()) != null;
        } catch (MalformedValueException outOfRange) {
            return false;
        }
    }

    /** Returns the codec of the sent or received class with this simple name, or null unless there is exactly one. */
    @Nullable
    TypeCodec<Object> knownCodec(String simpleName) {
        List<TypeCodec<Object>> found = signalCodecs.entrySet().stream()
                .filter(known -> known.getKey().getSimpleName().equals(simpleName))
                .map(Map.Entry::getValue)
                .toList();
        return found.size() == 1 ? found.getFirst() : null;
    }

    private TypeCodec<Object> signalCodec(Class<?> type) {
        try {
            return signalCodecs.computeIfAbsent(type, _ -> codec(type, type.getSimpleName()));
        } catch (IllegalArgumentException e) {
            throw Refusals.invalid("a signal, an answer or a published value cannot be a " + type.getName()
                    + "; use a record. " + e.getMessage());
        }
    }

    /** Encodes the positions of steps. */
    public static Bytes ofSlots(List<Integer> slots) {
        ByteBuffer buffer = ByteBuffer.allocate(Integer.BYTES * slots.size());
        slots.forEach(buffer::putInt);
        return Bytes.of(buffer.array());
    }

    /** Returns the step name that the journal records for a wait for the first of the given steps. */
    public static String nameOf(List<Integer> slots) {
        String all = slots.stream().map(String::valueOf).collect(Collectors.joining(","));
        return all.length() <= 40 ? all : slots.size() + " slots #" + Integer.toHexString(slots.hashCode());
    }

    /** Decodes the positions of steps. */
    public static int[] slots(Bytes bytes) {
        int[] slots = new int[bytes.size() / Integer.BYTES];
        ByteBuffer.wrap(bytes.array()).asIntBuffer().get(slots);
        return slots;
    }
}
