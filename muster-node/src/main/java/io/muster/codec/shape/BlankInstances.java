package io.muster.codec.shape;

import io.muster.bytecode.ClassFile;
import io.muster.bytecode.Classes;
import io.muster.codec.type.MemberAccess;
import io.muster.codec.type.UnsupportedTypes;
import io.muster.config.JdkModules;
import io.muster.platform.SerializationConstructors;
import io.muster.scope.ReplayScope;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Creates instances of classes that have no constructor without parameters, so that decoding can set their fields. */
public final class BlankInstances {
    private BlankInstances() {}

    /**
     * Throws if the state has a class that this JVM could write to a snapshot, but might be unable to restore because
     * the module {@code jdk.unsupported} is missing.
     */
    public static void requireModule(Shape<?> state) {
        if (JdkModules.has(SerializationConstructors.MODULE)) {
            return;
        }
        for (Shape<?> part : ShapeWalk.all(state)) {
            Class<?> type = part instanceof RecordShape ? Subclasses.extensible(part) : null;
            if (type != null) {
                JdkModules.require(
                        "the snapshot of " + type.getName() + ", which has no constructor without parameters,",
                        SerializationConstructors.MODULE);
            }
        }
    }

    /**
     * Returns a factory for a class whose constructor takes its builder, as Lombok's {@code @SuperBuilder} generates
     * it. Returns null for any other class.
     */
    static MemberAccess.@Nullable Factory ofBuilder(Class<?> type) {
        for (Constructor<?> constructor : type.getDeclaredConstructors()) {
            Class<?>[] parameters = constructor.getParameterTypes();
            Method builder = parameters.length == 1 ? builderMethod(type, parameters[0]) : null;
            if (builder != null) {
                MemberAccess.Factory make = MemberAccess.factory(constructor);
                MemberAccess.Factory newBuilder = MemberAccess.factory(builder);
                MemberAccess.Factory built = _ -> make.make(newBuilder.make());
                try {
                    var _ = ReplayScope.outside(built::make);
                    return built;
                } catch (RuntimeException requiresValues) {
                    return withoutConstructor(type);
                }
            }
        }
        return null;
    }

    /**
     * Returns whether a constructor may create what the encoding cannot restore: a collection with a comparator, or an
     * instance of an anonymous class.
     */
    static boolean needsConstructor(@Nullable Class<?> type) {
        if (type == null || UnsupportedTypes.isPlatform(type)) {
            return false;
        }
        try {
            ClassFile file = ClassFile.of(type);
            for (Constructor<?> constructor : type.getDeclaredConstructors()) {
                if (file.uses(Classes.signature(constructor)).stream()
                        .filter(use -> use.name().equals("<init>"))
                        .anyMatch(use -> use.descriptor().contains("Ljava/util/Comparator;")
                                || use.owner().matches(".*\\$\\d+"))) {
                    return true;
                }
            }
            return needsConstructor(type.getSuperclass());
        } catch (IOException unknown) {
            return true;
        }
    }

    private static @Nullable Method builderMethod(Class<?> type, Class<?> builder) {
        return Stream.of(type.getDeclaredMethods())
                .filter(method -> Modifier.isStatic(method.getModifiers()) && method.getParameterCount() == 0)
                .filter(method -> method.getReturnType() == builder && builder.getEnclosingClass() == type)
                .findFirst()
                .orElse(null);
    }

    /**
     * Returns a factory that runs no constructor of the class, as deserialization does. Returns null if the class has a
     * transient field, which would stay uninitialized, or if the runtime lacks the module {@code jdk.unsupported}.
     */
    static MemberAccess.@Nullable Factory withoutConstructor(Class<?> type) {
        for (Class<?> at = type; at != null; at = at.getSuperclass()) {
            for (Field field : at.getDeclaredFields()) {
                if (Modifier.isTransient(field.getModifiers()) && !Modifier.isStatic(field.getModifiers())) {
                    return null;
                }
            }
        }
        Constructor<?> blank;
        try {
            blank = SerializationConstructors.of(type, Object.class.getConstructor());
        } catch (ReflectiveOperationException e) {
            return null;
        }
        return new Blank(type, blank);
    }

    /** A factory that runs neither a constructor nor an initializer of its class. */
    record Blank(Class<?> type, Constructor<?> constructor) implements MemberAccess.Factory {
        @Override
        public Object make(@Nullable Object... arguments) {
            try {
                return constructor.newInstance();
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("cannot instantiate " + type.getName(), e);
            }
        }
    }
}
