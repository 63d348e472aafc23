package io.muster.codec.view;

import io.muster.Sensitive;
import io.muster.codec.ArgumentsCodec;
import io.muster.codec.TypeCodec;
import io.muster.codec.shape.ArrayShape;
import io.muster.codec.shape.GraphShape;
import io.muster.codec.shape.JsonShape;
import io.muster.codec.shape.SensitiveMembers;
import io.muster.codec.shape.Shape;
import io.muster.codec.shape.ShapeWalk;
import io.muster.codec.shape.Subclasses;
import io.muster.codec.shape.ValueCodecShape;
import io.muster.codec.state.StateField;
import io.muster.codec.type.Masks;
import io.muster.platform.ClassCache;
import io.muster.spi.ValueCodec;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the texts for {@link Secrets}. This is the only search for them. It follows the fields of live objects instead
 * of their shapes, so it covers cycles, subclasses and objects that cannot be encoded.
 *
 * <p>If a search cannot finish although sensitive values exist, its result has {@link Secrets#UNKNOWN}.
 */
public final class SensitiveValues {
    /** Bounds the search of a large state, or of an event that refers to a container. Near objects come first. */
    private static final int OBJECTS_MAX = 200_000;

    private static final ClassCache<List<Part>> PARTS = new ClassCache<>(SensitiveValues::partsOf);

    private final Set<String> found = new LinkedHashSet<>();
    private final ArrayDeque<Reached> waiting = new ArrayDeque<>();
    private final Set<Object> seenPlain = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Set<Object> seenSensitive = Collections.newSetFromMap(new IdentityHashMap<>());

    /** The codecs of the application. A message may quote their values as a whole. */
    private final List<ValueCodec<Object>> codecs = new ArrayList<>();

    private final int limit;
    private boolean hasSensitive;
    private boolean incomplete;

    private record Part(Field field, boolean sensitive) {}

    private record Reached(Object value, boolean sensitive) {}

    private SensitiveValues(int limit) {
        this.limit = limit;
    }

    /** Returns the sensitive values that an object holds, at any depth. */
    public static List<String> in(@Nullable Object value) {
        SensitiveValues search = new SensitiveValues(OBJECTS_MAX);
        search.add(value, false);
        return search.finish();
    }

    /** Returns the values of those parameters of a method that are themselves sensitive. */
    public static List<String> ofParameters(Method method, @Nullable Object[] arguments) {
        SensitiveValues search = new SensitiveValues(OBJECTS_MAX);
        for (int i = 0; i < arguments.length; i++) {
            search.add(SensitiveMembers.isSensitive(method, i) ? arguments[i] : null, true);
        }
        return search.finish();
    }

    /** Returns the sensitive values in the saved fields of beans or of a state machine. */
    public static List<String> inState(List<StateObject> objects) {
        SensitiveValues search = new SensitiveValues(OBJECTS_MAX);
        for (StateObject object : objects) {
            for (StateField field : object.state().fields()) {
                if (field.sensitive()
                        || !field.codec().sensitiveFields().isEmpty()
                        || isOpen(field.codec().shape())) {
                    search.add(field.codec(), field.value(object.instance()), field.sensitive());
                }
            }
        }
        return search.finish();
    }

    /** Returns whether the values of a shape may have members that it does not declare. */
    private static boolean isOpen(Shape<?> shape) {
        return ShapeWalk.all(shape).stream()
                .anyMatch(part -> part instanceof GraphShape
                        || part instanceof JsonShape
                        || (Subclasses.extensible(part) != null && !part.isPlain()));
    }

    /** Returns the sensitive values in an encoded value. */
    static List<String> inEncoded(TypeCodec<?> codec, byte[] encoded) {
        return codec.sensitiveFields().isEmpty()
                ? List.of()
                : inDecoded(search -> search.add(codec, codec.decode(encoded), false));
    }

    /** Returns the sensitive values in encoded arguments. */
    static List<String> inEncoded(ArgumentsCodec codec, byte[] encoded) {
        if (codec.sensitiveFields().isEmpty()) {
            return List.of();
        }
        return inDecoded(search -> {
            @Nullable Object[] arguments = codec.decode(encoded);
            List<TypeCodec<?>> parameters = codec.codecs();
            for (int i = 0; i < arguments.length; i++) {
                search.add(parameters.get(i), arguments[i], codec.isSensitive(i, Masks.NONE));
            }
        });
    }

    private static List<String> inDecoded(Consumer<SensitiveValues> decoder) {
        // The size of the bytes bounds this search.
        SensitiveValues search = new SensitiveValues(Integer.MAX_VALUE);
        try {
            decoder.accept(search);
        } catch (RuntimeException undecodable) {
            return List.of(Secrets.UNKNOWN);
        }
        return search.finish();
    }

    private void add(TypeCodec<?> codec, @Nullable Object value, boolean sensitive) {
        hasSensitive |= !codec.sensitiveFields().isEmpty();
        for (Shape<?> part : ShapeWalk.all(codec.shape())) {
            if (part instanceof ValueCodecShape foreign) {
                codecs.add(foreign.codec());
            }
        }
        add(value, sensitive);
    }

    private void add(@Nullable Object value, boolean sensitive) {
        if (value == null || (!sensitive && isScalar(value))) {
            return;
        }
        hasSensitive |= sensitive;
        Set<Object> seen = sensitive ? seenSensitive : seenPlain;
        if (seen.size() >= limit) {
            incomplete |= !seen.contains(value);
        } else if (seen.add(value)) {
            waiting.add(new Reached(value, sensitive));
        }
    }

    private static boolean isScalar(Object value) {
        return value instanceof Enum || (isOfJdk(value.getClass()) && elementsOf(value) == null);
    }

    private List<String> finish() {
        for (Reached next = waiting.poll(); next != null; next = waiting.poll()) {
            try {
                visit(next.value, next.sensitive);
            } catch (IllegalAccessException | RuntimeException | LinkageError | StackOverflowError unreadable) {
                incomplete = true;
            }
        }
        return incomplete && hasSensitive ? List.of(Secrets.UNKNOWN) : List.copyOf(found);
    }

    private void visit(Object value, boolean sensitive) throws IllegalAccessException {
        Collection<?> elements = elementsOf(value);
        if (elements != null) {
            incomplete |= elements.size() > limit;
            elements.stream().limit(limit).forEach(element -> add(element, sensitive));
        }
        List<Part> parts = value instanceof Enum ? List.of() : PARTS.get(value.getClass());
        for (Part part : parts) {
            // The fields of a container hold its elements, and its bookkeeping.
            if (elements == null || part.sensitive) {
                add(part.field.get(value), sensitive || part.sensitive);
            }
        }
        if (sensitive && elements == null) {
            addTexts(value, parts.isEmpty());
        }
    }

    /** Returns what a container holds, or null for any other value. */
    private static @Nullable Collection<?> elementsOf(Object value) {
        return switch (value) {
            case Collection<?> collection -> collection;
            case Map<?, ?> map -> List.of(map.keySet(), map.values());
            case Map.Entry<?, ?> entry -> Arrays.asList(entry.getKey(), entry.getValue());
            case Optional<?> optional -> optional.stream().toList();
            case AtomicReference<?> reference -> Collections.singleton(reference.get());
            case AtomicReferenceArray<?> array ->
                IntStream.range(0, array.length()).mapToObj(array::get).toList();
            case Object[] array -> Arrays.asList(array);
            default -> null;
        };
    }

    /** Adds the forms in which a message may quote a sensitive value that is no container. */
    private void addTexts(Object value, boolean whole) {
        switch (value) {
            // A mask for one of the two words would tell which it is.
            case Boolean _ -> found.addAll(List.of("true", "false"));
            case char[] characters -> found.add(new String(characters));
            case byte[] bytes -> {
                found.add(JsonScalars.show(bytes).toString());
                found.add(UntypedJson.text(bytes));
            }
            case OptionalInt number -> number.ifPresent(content -> add(content, true));
            case OptionalLong number -> number.ifPresent(content -> add(content, true));
            case OptionalDouble number -> number.ifPresent(content -> add(content, true));
            case AtomicIntegerArray array -> IntStream.range(0, array.length()).forEach(i -> add(array.get(i), true));
            case AtomicLongArray array -> IntStream.range(0, array.length()).forEach(i -> add(array.get(i), true));
            case Object array
            when array.getClass().isArray() -> ArrayShape.elementsOf(array).forEach(element -> add(element, true));
            default -> {
                if (whole) {
                    found.add(value.toString());
                    found.add(JsonScalars.show(value).toString());
                }
            }
        }
        for (ValueCodec<Object> codec : codecs) {
            if (codec.type().isInstance(value)) {
                found.add(value.toString());
                found.add(UntypedJson.text(codec.encode(value)));
            }
        }
    }

    private static boolean isOfJdk(Class<?> type) {
        return type.getPackageName().startsWith("java.");
    }

    private static List<Part> partsOf(Class<?> type) {
        List<Part> parts = new ArrayList<>();
        for (Class<?> owner = type; owner != null && !isOfJdk(owner); owner = owner.getSuperclass()) {
            for (Field field : owner.getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers()) && !field.isSynthetic() && field.trySetAccessible()) {
                    parts.add(new Part(
                            field, field.isAnnotationPresent(Sensitive.class) || isMarkedByConstructor(type, field)));
                }
            }
        }
        return parts;
    }

    /** A parameter without a recorded name stands for all fields of its type. */
    private static boolean isMarkedByConstructor(Class<?> type, Field field) {
        return Stream.of(type.getDeclaredConstructors())
                .flatMap(constructor -> Stream.of(constructor.getParameters()))
                .filter(parameter -> parameter.isAnnotationPresent(Sensitive.class))
                .anyMatch(parameter -> parameter.isNamePresent()
                        ? parameter.getName().equals(field.getName())
                        : parameter.getType() == field.getType());
    }
}
