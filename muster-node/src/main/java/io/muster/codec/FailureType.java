package io.muster.codec;

import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.shape.Members;
import io.muster.codec.shape.OwnedField;
import io.muster.codec.shape.Shape;
import io.muster.codec.shape.ShapeBuilder;
import io.muster.codec.shape.StoredNames;
import io.muster.codec.type.CodecProblem;
import io.muster.codec.type.MemberAccess;
import io.muster.codec.type.Resolved;
import io.muster.codec.type.SignaturePath;
import io.muster.codec.type.UnsupportedTypes;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Modifier;
import java.lang.reflect.Parameter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A registered exception class, with its fields and the constructor that rebuilds it.
 *
 * <p>The preferred constructor is the one that takes the most fields among those whose parameters all match a field by
 * name and type, are named {@code message}, or are the cause. The fallbacks are {@code (String, Throwable)},
 * {@code (String)} and {@code ()}, in that order. The remaining fields are set afterwards. If no constructor reproduces
 * the message, {@link FailureCopy} restores it.
 */
final class FailureType {
    private static final int MESSAGE = -1;
    private static final int CAUSE = -2;
    private static final int UNKNOWN = -3;
    private static final Set<String> MESSAGE_NAMES = new HashSet<>(List.of("message", "msg", "detailMessage"));

    private final Class<?> type;
    private final Members fields;
    /** The constructors that can recreate a decoded exception, in order of preference; empty if there is none. */
    private final List<Rebuilder> rebuilders;
    /** Whether every field of the class is stored. */
    private final boolean whole;

    /**
     * An exception constructor and the sources of its arguments. Each source is the index of a stored field, {@link
     * #MESSAGE} or {@link #CAUSE}.
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Rebuilder(MemberAccess.Factory factory, int[] sources, int fieldCount) {}

    private FailureType(Class<?> type, Members fields, List<Rebuilder> rebuilders, boolean whole) {
        this.whole = whole;
        this.type = type;
        this.fields = fields;
        this.rebuilders = List.copyOf(rebuilders);
    }

    /**
     * Examines an exception class.
     *
     * @param allocates whether a class without a suitable constructor is created without running one
     */
    static FailureType build(
            Codecs codecs, Class<?> type, String where, List<CodecProblem> problems, boolean allocates) {
        SignaturePath place = new SignaturePath(where, "").into("throws " + type.getSimpleName(), "");
        List<Members.Member> members = new ArrayList<>();
        List<Class<?>> types = new ArrayList<>();
        Set<String> names = new HashSet<>();
        List<Rebuilder> rebuilders = new ArrayList<>();
        int reported = 0;
        try {
            ShapeBuilder search = codecs.shapes().builder();
            for (OwnedField owned :
                    OwnedField.of(new Resolved(type, List.of()), place, f -> names.add(f.getName()), search)) {
                ShapeBuilder builder = codecs.shapes().builder();
                Shape<Object> shape = owned.shape(builder, place);
                boolean supported = builder.problems().isEmpty();
                codecs.shapes().keep(builder, isOfResponse(owned.field()) ? new ArrayList<>() : problems);
                if (supported) {
                    String name = owned.field().getName();
                    members.add(new Members.Member(
                            StoredNames.of(name),
                            MemberAccess.getter(owned.field()),
                            MemberAccess.setter(owned.field()),
                            shape));
                    types.add(owned.field().getType());
                } else if (!isOfResponse(owned.field())) {
                    reported++;
                }
            }
            rebuilders = rebuilders(type, members, types);
        } catch (InaccessibleObjectException e) {
            members.clear();
        }
        boolean whole = members.size() >= fieldCount(type);
        if (allocates && whole && rebuilders.isEmpty() && !Modifier.isAbstract(type.getModifiers())) {
            rebuilders.add(new Rebuilder(arguments -> allocate(type, arguments), new int[] {MESSAGE}, members.size()));
        }
        // Once the reported fields are supported, the class needs no constructor.
        boolean onlyFields = allocates && members.size() + reported >= fieldCount(type);
        if (rebuilders.isEmpty() && !onlyFields && !Modifier.isAbstract(type.getModifiers())) {
            problems.add(new CodecProblem(
                    CodecProblem.Kind.NO_CONSTRUCTOR,
                    place.path(),
                    "no constructor can rebuild it, so it may arrive as ApplicationFailedException",
                    "Add one that takes only the message, or one whose parameters are named like the fields, compiled"
                            + " with -parameters. Transient fields are not sent"));
        }
        return new FailureType(type, new Members(type.getSimpleName(), members, null), rebuilders, whole);
    }

    /** Returns whether a field belongs to an HTTP response, which is encoded separately. */
    private static boolean isOfResponse(Field field) {
        return field.getDeclaringClass().getPackageName().equals("jakarta.ws.rs");
    }

    private static long fieldCount(Class<?> type) {
        return Stream.<Class<?>>iterate(type, at -> at != Throwable.class, Class::getSuperclass)
                .flatMap(at -> Stream.of(at.getDeclaredFields()))
                .filter(field -> !Modifier.isStatic(field.getModifiers()) && !isOfResponse(field))
                .count();
    }

    private static Throwable allocate(Class<?> type, @Nullable Object[] message) {
        try {
            return FailureCopy.construct(type, Throwable.class.getConstructor(String.class), message);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(type.getName() + " cannot be created", e);
        }
    }

    private static List<Rebuilder> rebuilders(Class<?> type, List<Members.Member> members, List<Class<?>> types) {
        List<Rebuilder> found = new ArrayList<>();
        if (Modifier.isAbstract(type.getModifiers())) {
            return found;
        }
        Constructor<?>[] constructors = type.getDeclaredConstructors();
        // Reflection returns constructors in no defined order.
        Arrays.sort(constructors, Comparator.comparing(Constructor::toString));
        for (Constructor<?> constructor : constructors) {
            int[] sources = members.isEmpty() ? null : sources(constructor, members, types);
            int count = sources == null
                    ? 0
                    : (int) Arrays.stream(sources).filter(s -> s >= 0).count();
            if (sources != null && count > 0) {
                found.add(new Rebuilder(MemberAccess.factory(constructor), sources, count));
            }
        }
        found.sort(Comparator.comparingInt(Rebuilder::fieldCount).reversed());
        addPlain(found, type, new int[] {MESSAGE, CAUSE}, String.class, Throwable.class);
        addPlain(found, type, new int[] {MESSAGE}, String.class);
        addPlain(found, type, new int[0]);
        return found;
    }

    private static void addPlain(List<Rebuilder> found, Class<?> type, int[] sources, Class<?>... parameters) {
        try {
            Constructor<?> constructor = type.getDeclaredConstructor(parameters);
            // The module system denies access to non-public constructors of the JDK.
            if (Modifier.isPublic(constructor.getModifiers()) || !UnsupportedTypes.isPlatform(type)) {
                found.add(new Rebuilder(MemberAccess.factory(constructor), sources, 0));
            }
        } catch (NoSuchMethodException e) {
            // The caller tries the next signature.
            return;
        }
    }

    private static int @Nullable [] sources(
            Constructor<?> constructor, List<Members.Member> members, List<Class<?>> types) {
        Parameter[] parameters = constructor.getParameters();
        int[] sources = new int[parameters.length];
        for (int i = 0; i < parameters.length; i++) {
            if (!parameters[i].isNamePresent()) {
                return null;
            }
            sources[i] = source(parameters[i], members, types);
            if (sources[i] == UNKNOWN) {
                return null;
            }
        }
        return sources;
    }

    private static int source(Parameter parameter, List<Members.Member> members, List<Class<?>> types) {
        for (int i = 0; i < members.size(); i++) {
            if (members.get(i).name().equals(parameter.getName()) && types.get(i) == parameter.getType()) {
                return i;
            }
        }
        if (parameter.getType() == String.class && MESSAGE_NAMES.contains(parameter.getName())) {
            return MESSAGE;
        }
        return Throwable.class.isAssignableFrom(parameter.getType()) ? CAUSE : UNKNOWN;
    }

    Class<?> type() {
        return type;
    }

    boolean hasFields() {
        return fields.count() > 0;
    }

    boolean isWhole() {
        return whole;
    }

    boolean canRebuild() {
        return !rebuilders.isEmpty();
    }

    /** Returns the encoded fields of an exception, or null if it has none or one of them cannot be encoded. */
    byte @Nullable [] encodeFields(Throwable thrown) {
        if (fields.count() == 0) {
            return null;
        }
        try {
            Packer out = new Packer();
            out.beSorted();
            fields.write(out, thrown, null);
            return out.toByteArray();
        } catch (RuntimeException e) {
            // Every replica fails on the same value. The class and the message are still encoded.
            return null;
        }
    }

    /**
     * Decodes an exception's fields and recreates the exception, or returns null if all its constructors throw. A
     * constructor may compose its own message, so the first one that yields exactly {@code message} is preferred.
     */
    @Nullable
    Throwable rebuild(@Nullable String message, Unpacker in) {
        @Nullable Object[] values = null;
        if (!in.nil()) {
            values = fields.read(in, null);
        }
        Throwable first = null;
        for (Rebuilder rebuilder : rebuilders) {
            Throwable made = values == null && rebuilder.fieldCount() > 0 ? null : make(rebuilder, message, values);
            if (made != null && Objects.equals(FailureText.message(made), message)) {
                return made;
            }
            first = first == null ? made : first;
        }
        Throwable copy = first == null ? null : FailureCopy.withMessage(first, message);
        return copy != null && Objects.equals(FailureText.message(copy), message) ? copy : first;
    }

    private @Nullable Throwable make(
            Rebuilder rebuilder, @Nullable String message, @Nullable Object @Nullable [] values) {
        int[] sources = rebuilder.sources();
        @Nullable Object[] arguments = new @Nullable Object[sources.length];
        boolean[] taken = new boolean[fields.count()];
        for (int i = 0; i < sources.length; i++) {
            if (sources[i] == MESSAGE) {
                arguments[i] = message;
            } else if (sources[i] >= 0 && values != null) {
                arguments[i] = values[sources[i]];
                taken[sources[i]] = true;
            }
        }
        try {
            Throwable made = (Throwable) rebuilder.factory().make(arguments);
            for (int i = 0; values != null && i < taken.length; i++) {
                MemberAccess.Setter setter = fields.member(i).setter();
                if (!taken[i] && setter != null) {
                    setter.set(made, values[i]);
                }
            }
            return made;
        } catch (RuntimeException e) {
            // The constructor rejects what another version stored. The caller then reports an UnknownFailure.
            return null;
        }
    }
}
