package io.muster.cdi.extension.validation.flow;

import io.muster.Replayable;
import io.muster.bytecode.Classes;
import io.muster.bytecode.OwnTypes;
import io.muster.cdi.extension.validation.flow.Nondeterminism.Kind;
import java.io.IOException;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The classes whose code {@link DataFlow} interprets for one bean, and the methods that calls run in them.
 *
 * @param libraries whether they include the classes of libraries that the {@link CallTable} does not list
 */
public record ApplicationClasses(Class<?> bean, CodeWalk files, boolean libraries) {
    /** Reflection copies all members of a class at each lookup, and the analysis makes two for each call. */
    private static final ClassValue<Map<String, Optional<Executable>>> EXECUTABLES = new ClassValue<>() {
        @Override
        protected Map<String, Optional<Executable>> computeValue(Class<?> type) {
            return new ConcurrentHashMap<>();
        }
    };

    /**
     * Returns the subclasses that a stored or passed object of this type may have. For a class that is not abstract,
     * it searches only those that are nested beside it and those that the bean names.
     *
     * @param named further candidates
     */
    List<Class<?>> subclasses(Class<?> type, Set<Class<?>> named) throws IOException {
        if (!contains(type) || Modifier.isFinal(type.getModifiers())) {
            return List.of();
        }
        Set<Class<?>> candidates = new HashSet<>(List.of(type.getNestMembers()));
        if (Modifier.isAbstract(type.getModifiers()) && !type.isSealed()) {
            candidates.addAll(implementations(type));
        }
        candidates.addAll(named);
        for (String name : files.file(bean).references()) {
            if (!CodeWalk.isForeign(name)) {
                Classes.load(name, bean).ifPresent(candidates::add);
            }
        }
        return candidates.stream()
                .filter(each ->
                        each != type && type.isAssignableFrom(each) && !Modifier.isAbstract(each.getModifiers()))
                .filter(each -> type.isEnum() || !each.isAnonymousClass())
                .sorted(Comparator.comparing(Class::getName))
                .toList();
    }

    private List<Class<?>> implementations(Class<?> type) {
        try {
            return new OwnTypes(List.of(bean)).implementations(type);
        } catch (IOException open) {
            // The codec refuses such a type, so neither the state nor a command declares it.
            return List.of();
        }
    }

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
        return Collections.unmodifiableList(variants);
    }

    /** Returns the application class or interface with the code of a method, or null. */
    @Nullable
    public Class<?> declaring(@Nullable Class<?> type, String method) {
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
    public boolean contains(Class<?> type) {
        if (type.isArray() || JdkModel.isJdk(type) || isReplayable(type)) {
            return false;
        }
        if (type.isAssignableFrom(bean)) {
            return true;
        }
        if (libraries) {
            return !Classes.isOfJdk(type) && !Classes.isOfMuster(type) && files.verdict(type, "") == Kind.UNKNOWN;
        }
        return Classes.sameApplication(type, bean)
                || (root(type).equals(root(bean)) && !root(type).equals(root(Classes.class)));
    }

    /** Returns whether the application of another bean contains the same classes. */
    public boolean isSameFor(Class<?> other) {
        return root(other).equals(root(bean))
                && Classes.sameSource(other, bean)
                && inherited(other).equals(inherited(bean));
    }

    private static List<Class<?>> inherited(Class<?> type) {
        return CopyObjects.supertypes(type).stream()
                .filter(each -> !JdkModel.isJdk(each) && !Classes.sameApplication(each, type))
                .toList();
    }

    static boolean isReplayable(Class<?> type) {
        return type == Replayable.class;
    }

    private static String root(Class<?> type) {
        return Classes.rootPackage(type.getPackageName());
    }

    boolean isReviewed(Class<?> owner, String method) {
        return files.isReviewed(owner) || files.isReviewed(executable(owner, method));
    }

    public static @Nullable Executable executable(Class<?> owner, String method) {
        return EXECUTABLES
                .get(owner)
                .computeIfAbsent(method, _ -> findExecutable(owner, method))
                .orElse(null);
    }

    private static Optional<Executable> findExecutable(Class<?> owner, String method) {
        Executable[] candidates =
                method.startsWith("<init>") ? owner.getDeclaredConstructors() : owner.getDeclaredMethods();
        return Stream.of(candidates)
                .filter(each -> !(each instanceof Method) || method.startsWith(each.getName()))
                .filter(each -> Classes.signature(each).equals(method))
                .findFirst();
    }

    /** Returns whether the name of an annotation matches a pattern. That serves annotations of optional libraries. */
    public static boolean hasAnnotation(AnnotatedElement element, String pattern) {
        return Stream.of(element.getAnnotations())
                .anyMatch(each -> each.annotationType().getName().matches(pattern));
    }
}
