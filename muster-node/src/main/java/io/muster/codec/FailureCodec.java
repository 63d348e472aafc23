package io.muster.codec;

import io.muster.ApplicationFailedException;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.type.CodecProblem;
import io.muster.scope.ReplayScope;
import java.lang.reflect.Constructor;
import java.time.DateTimeException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.ConcurrentModificationException;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the exceptions of a method as {@code [class name, message or nil, {field: value, ...} or nil]}. Immutable and
 * thread-safe.
 *
 * <p>The exception of a write is its result, so its bytes must be the same on every replica. They contain no stack
 * trace, no cause and no JVM-generated text: those are the {@link FailureDetails}. Classes are looked up in a closed
 * registry built at deployment; this class loads no other name.
 */
public final class FailureCodec {
    private static final List<Class<?>> COMMON = List.of(
            RuntimeException.class,
            IllegalArgumentException.class,
            NumberFormatException.class,
            IllegalStateException.class,
            NullPointerException.class,
            IndexOutOfBoundsException.class,
            ArrayIndexOutOfBoundsException.class,
            StringIndexOutOfBoundsException.class,
            NegativeArraySizeException.class,
            ArrayStoreException.class,
            ClassCastException.class,
            ArithmeticException.class,
            UnsupportedOperationException.class,
            ConcurrentModificationException.class,
            NoSuchElementException.class,
            CancellationException.class,
            RejectedExecutionException.class,
            DateTimeException.class);

    /** The common JDK exception types by class name, shared by all instances. */
    private static final Map<String, FailureType> COMMON_TYPES = common();

    /**
     * The key under which the HTTP status is stored among an exception's fields. No Java field can have this name, so
     * versions that store no status skip it.
     */
    private static final String STATUS = "#status";

    /** The key of the HTTP response, which follows the status. */
    private static final String RESPONSE = "#response";

    /** The key of the encoded {@link FailureDetails}, which is the last one. Only a reply that is not stored has it. */
    private static final String DETAILS = "#details";

    private final Map<Class<?>, Optional<FailureCodec>> ofClasses = new ConcurrentHashMap<>();
    private final Map<String, FailureType> registry;
    private final List<CodecProblem> problems;

    /** The registered classes whose fields versions below format 2 leave out. */
    private final Set<String> added;

    private FailureCodec(Map<String, FailureType> registry, List<CodecProblem> problems, Set<String> added) {
        this.added = added;
        this.registry = registry;
        this.problems = List.copyOf(problems);
    }

    static FailureCodec build(Codecs codecs, List<Class<?>> declared, String where, boolean allocates) {
        Map<String, FailureType> registry = new HashMap<>(COMMON_TYPES);
        List<CodecProblem> problems = new ArrayList<>();
        Deque<Class<?>> open = new ArrayDeque<>(declared);
        while (!open.isEmpty()) {
            Class<?> type = open.remove();
            if (!Throwable.class.isAssignableFrom(type)) {
                throw new IllegalArgumentException(where + ": " + type.getName() + " is not a Throwable");
            }
            if (type.isSealed()) {
                open.addAll(List.of(type.getPermittedSubclasses()));
            }
            if (!registry.containsKey(type.getName())) {
                FailureType built = FailureType.build(codecs, type, where, problems, allocates);
                FailureText.names(type).forEach(name -> registry.putIfAbsent(name, built));
            }
        }
        return new FailureCodec(registry, problems, Set.of());
    }

    /**
     * Returns a codec that also knows the classes of another one, which versions below
     * format 2 do not register. It leaves out their fields in the entries that such a
     * version may apply.
     */
    public FailureCodec with(FailureCodec other) {
        Map<String, FailureType> all = new HashMap<>(other.registry);
        all.keySet().removeAll(registry.keySet());
        Set<String> names = Set.copyOf(all.keySet());
        all.putAll(registry);
        return new FailureCodec(all, problems, names);
    }

    /** Returns the exception of the API for a result that cannot be encoded or decoded. */
    public static ApplicationFailedException ofResult(RuntimeException cause, boolean applied) {
        ApplicationFailedException failure = new UnknownFailure(
                        storedName(cause), "its result cannot be passed to the caller: " + cause.getMessage())
                .exception(applied);
        failure.initCause(cause);
        return failure;
    }

    private static Map<String, FailureType> common() {
        Codecs codecs = new Codecs(List.of());
        Map<String, FailureType> types = new HashMap<>();
        for (Class<?> type : COMMON) {
            types.put(type.getName(), FailureType.build(codecs, type, "", new ArrayList<>(), false));
        }
        return types;
    }

    /**
     * Returns a warning for each exception type that cannot be rebuilt and so decodes as {@link UnknownFailure}, and
     * for each exception field that is not encoded.
     */
    public List<CodecProblem> problems() {
        return problems;
    }

    /** Returns whether {@link #decode} loses the type or some fields of the named application exception. */
    public boolean loses(String className) {
        FailureType type = registry.get(className);
        return !className.startsWith("java.")
                && !className.startsWith("jakarta.")
                && (type == null || !type.canRebuild() || !type.isWhole() || added.contains(className));
    }

    /** Returns the sorted names under which the application's own exceptions are encoded. */
    public List<String> ownNames() {
        return registry.values().stream()
                .filter(each -> !added.contains(each.type().getName()))
                .map(each -> FailureText.names(each.type()).getFirst())
                .filter(name -> !name.startsWith("java.") && !name.startsWith("jakarta."))
                .distinct()
                .sorted()
                .toList();
    }

    /** Encodes an exception. This never fails: unsupported fields are omitted. */
    public byte[] encode(Throwable thrown) {
        return encode(thrown, 0);
    }

    /** Encodes an exception together with its HTTP status, which is 0 if there is none. */
    public byte[] encode(Throwable thrown, int status) {
        return encode(thrown, status, null);
    }

    /** Encodes an exception with its HTTP status and, unless it is null, its encoded response. */
    public byte[] encode(Throwable thrown, int status, byte @Nullable [] response) {
        Packer out = new Packer(256);
        out.tuple(3);
        out.string(FailureText.className(thrown));
        String message = FailureText.message(thrown);
        if (message == null) {
            out.nil();
        } else {
            out.string(message);
        }
        FailureType type = typeOf(thrown);
        boolean omits = added.contains(thrown.getClass().getName()) && ReplayScope.needsOldEncoding();
        byte[] fields = type == null || omits ? null : type.encodeFields(thrown);
        if (status != 0 || response != null) {
            byte[] map = fields == null ? new byte[] {(byte) 0x80} : fields;
            Unpacker in = new Unpacker(map);
            out.map(in.map() + (response == null ? 1 : 2));
            out.string(STATUS);
            out.integer(status);
            if (response != null) {
                out.string(RESPONSE);
                out.raw(response);
            }
            out.raw(Arrays.copyOfRange(map, (int) in.position(), map.length));
            out.end();
        } else if (fields == null) {
            out.nil();
        } else {
            out.raw(fields);
        }
        return out.toByteArray();
    }

    /**
     * Adds the details of an exception to its encoding, for a reply that is neither stored nor compared. Older versions
     * skip them.
     *
     * @param invoker the class that has called the application's method
     */
    public byte[] withDetails(byte[] encoded, Throwable thrown, Class<?> invoker) {
        Unpacker in = atFields(encoded);
        int head = (int) in.position();
        boolean absent = in.nil();
        FailureType type = typeOf(thrown);
        FailureDetails details = FailureDetails.of(thrown, invoker, this);
        // A map in place of nil would tell the reader that fields which could not be encoded are null.
        if (details == null || (absent && type != null && type.hasFields())) {
            return encoded;
        }
        int count = absent ? 0 : in.map();
        Packer out = new Packer();
        out.raw(Arrays.copyOf(encoded, head));
        out.map(count + 1);
        out.raw(Arrays.copyOfRange(encoded, (int) in.position(), encoded.length));
        out.string(DETAILS);
        out.binary(Packer.pack(details::write));
        out.end();
        return out.toByteArray();
    }

    /** Returns a reader of an encoded exception that has passed its class name and its message. */
    private static Unpacker atFields(byte[] encoded) {
        Unpacker in = new Unpacker(encoded);
        in.tuple(3);
        in.skip();
        in.skip();
        return in;
    }

    /** Returns what {@link #withDetails} has added to an encoded exception, or null. */
    public static @Nullable FailureDetails details(byte[] bytes) {
        Unpacker in = atFields(bytes);
        for (int left = in.nil() ? 0 : in.map(); left > 0; left--) {
            if (in.string().equals(DETAILS)) {
                return FailureDetails.read(new Unpacker(in.binary()));
            }
            in.skip();
        }
        return null;
    }

    /** Returns a codec for a class that need not be registered, or null if its fields cannot be examined. */
    @Nullable
    FailureCodec ofClass(Class<?> type) {
        return ofClasses
                .computeIfAbsent(type, _ -> {
                    try {
                        return Optional.of(build(new Codecs(), List.of(type), type.getSimpleName(), true));
                    } catch (RuntimeException | LinkageError | StackOverflowError e) {
                        return Optional.empty();
                    }
                })
                .orElse(null);
    }

    /** Encodes an exception of which only the binary class name and the message are known. */
    public static byte[] withoutFields(String className, String message) {
        Packer out = new Packer();
        out.tuple(3);
        out.string(className);
        out.string(message);
        out.nil();
        return out.toByteArray();
    }

    /** The class name, message and HTTP status (0 if none) of an encoded exception. */
    public record Summary(String className, @Nullable String message, int status) {}

    /**
     * Decodes the class name, message and HTTP status of an exception without loading its class.
     *
     * @throws MalformedValueException if the bytes are not an encoded exception
     */
    public static Summary summary(byte[] bytes) {
        Unpacker in = new Unpacker(bytes);
        in.tuple(3);
        String className = in.string();
        String message = in.nil() ? null : in.string();
        boolean hasStatus = !in.nil() && in.map() > 0 && in.string().equals(STATUS);
        return new Summary(className, message, hasStatus ? (int) in.integer() : 0);
    }

    /** Returns the encoded HTTP response of an encoded exception, or null if it has none. */
    public static byte @Nullable [] response(byte[] bytes) {
        Unpacker in = atFields(bytes);
        if (in.nil() || in.map() < 2 || !in.string().equals(STATUS)) {
            return null;
        }
        in.skip();
        if (!in.string().equals(RESPONSE)) {
            return null;
        }
        int from = (int) in.position();
        in.skip();
        return Arrays.copyOfRange(bytes, from, (int) in.position());
    }

    /**
     * Decodes an exception. Returns an {@link UnknownFailure} if its class is not registered here or cannot be rebuilt.
     *
     * @throws MalformedValueException if the bytes are not an encoded exception
     */
    public Failure decode(byte[] bytes) {
        Unpacker in = new Unpacker(bytes);
        try {
            in.tuple(3);
            String className = in.string();
            String message = in.nil() ? null : in.string();
            FailureType type = registry.get(className);
            Throwable rebuilt = null;
            if (type == null || !type.canRebuild()) {
                in.skip();
            } else if (!(added.contains(className) && type.hasFields() && in.nil())) {
                rebuilt = type.rebuild(message, in);
            }
            in.finish();
            return rebuilt == null ? new UnknownFailure(className, message) : new Failure.Rebuilt(rebuilt);
        } catch (RuntimeException e) {
            throw MalformedValueException.of("exception", in, e);
        }
    }

    private @Nullable FailureType typeOf(Throwable thrown) {
        FailureType type = registry.get(thrown.getClass().getName());
        return type != null && type.type() == thrown.getClass() ? type : null;
    }

    /** Creates an exception with a constructor that it inherits, and without running those of its subclasses. */
    public static Throwable construct(Class<?> type, Constructor<?> inherited, @Nullable Object... arguments)
            throws ReflectiveOperationException {
        return FailureCopy.construct(type, inherited, arguments);
    }

    /** Returns the name under which an exception's class is stored, which a move of that class does not change. */
    public static String storedName(Throwable thrown) {
        return FailureText.className(thrown);
    }
}
