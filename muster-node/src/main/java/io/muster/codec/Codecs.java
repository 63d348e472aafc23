package io.muster.codec;

import io.muster.MusterConfig;
import io.muster.bytecode.OwnTypes;
import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.shape.JpaEntities;
import io.muster.codec.shape.JsonLikeShape;
import io.muster.codec.shape.NamedShape;
import io.muster.codec.shape.SensitiveMembers;
import io.muster.codec.shape.Shape;
import io.muster.codec.shape.ShapeCache;
import io.muster.codec.type.CodecProblem;
import io.muster.codec.type.Losses;
import io.muster.config.StorageKeys;
import io.muster.spi.ValueCodec;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds codecs from generic signatures, and reports each unsupported type with the path to it.
 *
 * <p>There is one instance per deployment, confined to the deploying thread. Its codecs share the shapes of common
 * types.
 */
public final class Codecs {
    private final ShapeCache shapes;
    private final Map<Class<?>, NamedShape> named = new HashMap<>();
    private @Nullable Codecs original;

    /** Creates an instance with the {@link ValueCodec}s that the context class loader finds. */
    public Codecs() {
        this(found());
    }

    /**
     * Creates a codec factory that uses the given custom codecs for their types. Two codecs for one type are rejected.
     */
    public Codecs(Iterable<? extends ValueCodec<?>> valueCodecs) {
        this(ShapeCache.of(valueCodecs));
    }

    private Codecs(ShapeCache shapes) {
        this.shapes = shapes;
    }

    /**
     * Makes all codecs that this JVM builds from now on store the classes of {@code muster.codec.json-types} as JSON.
     * Also applies {@code muster.codec.accept-loss}.
     */
    public static void configure(MusterConfig config) {
        config.get(StorageKeys.CODEC_JSON_TYPES).map(Codecs::split).ifPresent(ShapeCache::storeAsJson);
        config.get(StorageKeys.CODEC_ACCEPT_LOSS).map(Codecs::split).ifPresent(Losses::acceptElementsOf);
    }

    private static List<String> split(String names) {
        return Stream.of(names.split(",", -1)).map(String::strip).toList();
    }

    private static List<ValueCodec<?>> found() {
        List<ValueCodec<?>> codecs = new ArrayList<>();
        for (ValueCodec<?> codec : ServiceLoader.load(ValueCodec.class)) {
            codecs.add(codec);
        }
        return codecs;
    }

    /**
     * Returns the codec of a type.
     *
     * @param where its location for messages, such as {@code Stock.receive: parameter order}
     * @throws NotEncodableException with all {@link #problems}
     */
    @SuppressWarnings("unchecked")
    public <T> TypeCodec<T> of(Type type, String where) {
        List<CodecProblem> problems = new ArrayList<>();
        Shape<Object> shape = shapes.shape(type, where, problems);
        if (!problems.isEmpty()) {
            throw CodecProblem.exception(problems);
        }
        return new TypeCodec<>(type, where, (Shape<T>) shape, shapes.isForBeans(), null, null);
    }

    /**
     * Returns an instance for replicated beans. It also accepts cycles, {@code Properties}, {@code Stack}, plain values
     * as {@code Object}, unused wildcards, and the interfaces and the classes without a fitting constructor of the
     * beans' application.
     */
    public Codecs forBeans(Collection<Class<?>> beans) {
        return new Codecs(shapes.forBeans(new OwnTypes(beans)));
    }

    /**
     * Returns the codec of the results of a bean or state machine, which is unusable if this call appends to {@code
     * problems}. A result may have cycles, subclasses of its declared classes, and any values in a {@code Map<String,
     * Object>}.
     */
    public TypeCodec<Object> result(ResultForm form, Class<?> owner, String where, List<CodecProblem> problems) {
        NamedShape ofOwner = named.computeIfAbsent(owner, key -> new NamedShape(shapes, key));
        Shape<Object> shape =
                form.open() ? ofOwner.within(form.type(), where, problems) : shapes.shape(form.type(), where, problems);
        return new TypeCodec<>(form.type(), where, shape, true, form, ofOwner);
    }

    /** Returns the reasons why a type has no codec; empty if {@link #of(Type, String)} would succeed. */
    public List<CodecProblem> problems(Type type, String where) {
        List<CodecProblem> problems = new ArrayList<>();
        shapes.shape(type, where, problems);
        return List.copyOf(problems);
    }

    /** Returns the shapes that the codecs of this instance share. */
    public ShapeCache shapes() {
        return shapes;
    }

    /**
     * Returns the codec of a method's arguments.
     *
     * @param where the method's name for error messages, such as {@code Stock.receive}
     * @throws NotEncodableException if a parameter type is unsupported; it lists the problems of all parameters
     */
    public ArgumentsCodec arguments(Type[] types, String[] names, String where) {
        return arguments(types, names, where, new BitSet());
    }

    /**
     * Returns the codec of a method's arguments, which masks the parameters annotated with {@link io.muster.Sensitive}
     * when it displays them.
     *
     * @param where the method's name; it becomes part of the stored identifiers of the sensitive parameters
     */
    public ArgumentsCodec arguments(Method method, Type[] types, String[] names, String where) {
        BitSet sensitive = new BitSet();
        for (int i = 0; i < types.length; i++) {
            sensitive.set(i, SensitiveMembers.isSensitive(method, i));
        }
        return arguments(types, names, where, sensitive);
    }

    private ArgumentsCodec arguments(Type[] types, String[] names, String where, BitSet sensitive) {
        List<TypeCodec<Object>> parameters = new ArrayList<>();
        List<CodecProblem> problems = new ArrayList<>();
        for (int i = 0; i < types.length; i++) {
            String path = where + ": parameter " + names[i];
            parameters.add(new TypeCodec<>(
                    types[i], path, shapes.shape(types[i], path, problems), shapes.isForBeans(), null, null));
        }
        if (!problems.isEmpty()) {
            throw CodecProblem.exception(problems);
        }
        return new ArgumentsCodec(where, parameters, List.of(names), sensitive);
    }

    /**
     * Returns the codec for the exceptions that a method throws. {@link FailureCodec#problems} lists the exception
     * types that cannot be decoded to their own class.
     *
     * <p>An exception is the replicated result of a write, so all Muster versions must encode it to the same bytes. Its
     * fields therefore cannot use types whose support was added later: types stored as JSON, classes that need an
     * all-fields constructor, {@code URI}, {@code Currency}, {@code Locale} and {@code Date}. An exception with an
     * unsupported field is stored as text.
     *
     * @param declared the method's exception types, and other types that it is known to throw
     * @param where the method, for example {@code Stock.reserve}
     */
    public FailureCodec failures(List<Class<?>> declared, String where) {
        return FailureCodec.build(original(), declared, where, false);
    }

    /**
     * Returns a codec like {@link #failures} with the same encoding, which also decodes the exceptions that have no
     * suitable constructor. Workflows cannot use it, because a replay must catch what the first run has caught.
     */
    public FailureCodec allFailures(List<Class<?>> declared, String where) {
        return FailureCodec.build(original(), declared, where, true);
    }

    /**
     * Returns a codec factory that accepts only the types that every Muster version can encode. It is used where nodes
     * that run different releases must produce the same bytes.
     */
    public Codecs original() {
        Codecs made = original;
        if (made == null) {
            made = new Codecs(shapes.original());
            original = made;
        }
        return made;
    }

    /** Returns whether a {@code Map<String, Object>} may be able to store a value of a declared class. */
    public static boolean mayBeUntypedValue(Class<?> type) {
        return JsonLikeShape.mayEncode(type);
    }

    /** Returns whether the type of a codec declares {@code Object} anywhere outside a {@code Map<String, Object>}. */
    public static boolean declaresObject(TypeCodec<?> codec) {
        return JsonLikeShape.occursIn(codec.shape());
    }

    /** Sets whether the codecs of services that this JVM builds from now on accept a JPA entity with a warning. */
    public static void acceptJpaEntities(boolean accepts) {
        JpaEntities.onlyWarn(accepts);
    }

    /** Returns a message for each JPA entity that the values of a codec can contain. */
    public static List<String> jpaEntities(TypeCodec<?> codec) {
        return JpaEntities.messages(codec.shape());
    }
}
