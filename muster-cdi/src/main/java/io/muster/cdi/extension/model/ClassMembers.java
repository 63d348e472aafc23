package io.muster.cdi.extension.model;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lists and calls the declared and the inherited members of a class. */
public final class ClassMembers {
    private ClassMembers() {}

    /** Returns a class and then its superclasses, without {@code Object}. */
    public static Stream<Class<?>> hierarchy(@Nullable Class<?> type) {
        return Stream.<Class<?>>iterate(type, at -> at != null && at != Object.class, Class::getSuperclass);
    }

    /** Returns the fields of a class and then those of its superclasses. */
    public static Stream<Field> fields(@Nullable Class<?> type) {
        return hierarchy(type).flatMap(at -> Stream.of(at.getDeclaredFields()));
    }

    /** Returns the field that a name means in a class. The constants of interfaces are not searched. */
    public static Optional<Field> field(@Nullable Class<?> type, String name) {
        return fields(type).filter(field -> field.getName().equals(name)).findFirst();
    }

    /** Returns the methods of a class and its superclasses, without those that are overridden, in a stable order. */
    public static List<Method> methods(Class<?> type) {
        Map<String, Method> methods = new TreeMap<>();
        for (Class<?> owner = type; owner != null && owner != Object.class; owner = owner.getSuperclass()) {
            for (Method method : declared(owner::getDeclaredMethods)) {
                if (!method.isSynthetic()) {
                    methods.putIfAbsent(method.getName() + Arrays.toString(method.getParameterTypes()), method);
                }
            }
        }
        return List.copyOf(methods.values());
    }

    /**
     * Returns the supplied members, or none if they refer to absent classes. That can happen in a library's bean, which
     * then counts as using no service.
     */
    public static <T> List<T> declared(Supplier<T[]> members) {
        try {
            return List.of(members.get());
        } catch (LinkageError e) {
            return List.of();
        }
    }

    /** Calls an accessible method, and throws what it throws. */
    public static @Nullable Object invoke(Method method, Object target, @Nullable Object... arguments)
            throws Exception {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof Exception failure ? failure : e;
        }
    }

    /** Runs the code that the class {@code type} has for a method, whatever the subclass of the target overrides. */
    public static @Nullable Object invokeOwn(Class<?> type, Method method, Object target, @Nullable Object[] arguments)
            throws Exception {
        MethodType form = MethodType.methodType(method.getReturnType(), method.getParameterTypes());
        try {
            return MethodHandles.privateLookupIn(type, MethodHandles.lookup())
                    .findSpecial(type, method.getName(), form, type)
                    .bindTo(target)
                    .invokeWithArguments(Arrays.asList(arguments));
        } catch (Exception | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new InvocationTargetException(e);
        }
    }

    /** Returns whether an annotation is Quarkus's {@code @Scheduled}, or the container of several. */
    public static boolean isQuarkusSchedule(String annotation) {
        return annotation.startsWith("io.quarkus.scheduler.Scheduled");
    }

    /** Returns whether a container has generated a class, as a proxy or to intercept calls. */
    public static boolean isOfContainer(Class<?> type) {
        String name = type.getName();
        return name.contains("$$")
                || name.contains("_ClientProxy")
                || name.contains("_Subclass")
                || name.contains("$quarkus");
    }
}
