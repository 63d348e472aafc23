package io.muster.cdi.extension.validation;

import io.muster.bytecode.Classes;
import io.muster.cdi.DeterminismReviewed;
import java.io.IOException;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The classes whose code {@link DataFlow} interprets for one bean, and the methods that calls run in them. */
record ApplicationClasses(Class<?> bean, CodeWalk files) {
    /**
     * Returns the classes that a receiver of this type may have. Enum constants are not expanded, because callers often
     * use just one.
     */
    List<Class<?>> variants(Class<?> type) {
        if (!type.isSealed() || type.isEnum() || !contains(type)) {
            return List.of(type);
        }
        List<Class<?>> variants = new ArrayList<>();
        if (!Modifier.isAbstract(type.getModifiers())) {
            variants.add(type);
        }
        for (Class<?> permitted : type.getPermittedSubclasses()) {
            variants.addAll(variants(permitted));
        }
        return variants;
    }

    /** Returns the application class or interface with the code of a method, or null. */
    @Nullable
    Class<?> declaring(@Nullable Class<?> type, String method) {
        if (type == null || !contains(type)) {
            return null;
        }
        try {
            if (files.file(type).methods().contains(method)) {
                return type;
            }
        } catch (IOException e) {
            return null;
        }
        Class<?> found = declaring(type.getSuperclass(), method);
        for (Class<?> parent : type.getInterfaces()) {
            found = found == null ? declaring(parent, method) : found;
        }
        return found;
    }

    /**
     * Returns whether a class belongs to the application: it is a supertype of the bean, or is under the bean's root
     * package, such as {@code com.acme}.
     */
    boolean contains(Class<?> type) {
        return !type.isArray()
                && !JdkModel.isJdk(type)
                && (root(type).equals(root(bean)) || type.isAssignableFrom(bean));
    }

    private static String root(Class<?> type) {
        return Classes.rootPackage(type.getPackageName());
    }

    static boolean isReviewed(Class<?> owner, String method) {
        return isReviewed(owner) || isReviewed(executable(owner, method));
    }

    static boolean isReviewed(@Nullable AnnotatedElement element) {
        DeterminismReviewed review = element == null ? null : element.getAnnotation(DeterminismReviewed.class);
        return review != null && !review.value().isBlank();
    }

    static @Nullable Executable executable(Class<?> owner, String method) {
        Executable[] candidates =
                method.startsWith("<init>") ? owner.getDeclaredConstructors() : owner.getDeclaredMethods();
        return Stream.of(candidates)
                .filter(each -> !(each instanceof Method) || method.startsWith(each.getName()))
                .filter(each -> Classes.signature(each).equals(method))
                .findFirst()
                .orElse(null);
    }
}
