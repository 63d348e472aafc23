package io.muster.cdi.extension.validation.flow;

import io.muster.Replayable;
import io.muster.bytecode.ClassFile;
import io.muster.bytecode.Classes;
import io.muster.bytecode.OwnTypes;
import io.muster.cdi.Deterministic;
import io.muster.cdi.extension.model.ClassMembers;
import io.muster.cdi.extension.model.Injections;
import io.muster.cdi.extension.validation.flow.Nondeterminism.Kind;
import io.muster.codec.type.TypeVariables;
import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.inject.Any;
import jakarta.enterprise.inject.spi.Bean;
import jakarta.enterprise.inject.spi.BeanContainer;
import jakarta.enterprise.inject.spi.InjectionPoint;
import java.io.IOException;
import java.lang.classfile.Opcode;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The classes of the objects that a copy of a group's beans can obtain. A class is shared if any of those objects may
 * also belong to the running application. The sets only grow.
 */
public final class CopyObjects {
    private static final Pattern UNMODIFIABLE = Pattern.compile("java\\.util\\.(ImmutableCollections\\$"
            + "|Collections\\$(Unmodifiable|Empty|Singleton)).*|com\\.google\\.common\\.collect\\.\\w*Immutable.*");
    private static final int DEPTH_MAX = 8;

    public final Set<Class<?>> all = new LinkedHashSet<>();
    public final Set<Class<?>> shared = new LinkedHashSet<>();
    /** The beans of which the container creates an instance for the copy. */
    public final Set<Class<?>> created = new LinkedHashSet<>();
    /** The beans whose live instances the container injects. */
    public final Set<Class<?>> injected = new LinkedHashSet<>();
    /** The classes whose instances a codec creates and fills. */
    public final Set<Class<?>> decoded = new LinkedHashSet<>();
    /** The interfaces of shared objects whose classes are unknown. */
    public final Set<Class<?>> opaque = new LinkedHashSet<>();
    /** The interfaces that lambdas or injected settings implement. */
    public final Set<Class<?>> implemented = new LinkedHashSet<>();
    /** The producers that run for the copy. */
    public final Set<Method> producers = new LinkedHashSet<>();

    /** The hidden classes of the lambdas in constants. */
    public final Set<Class<?>> lambdas = new LinkedHashSet<>();

    public final Set<Class<?>> beans;
    private final BeanContainer container;
    private final CodeWalk code;
    private final InjectedValues injections;
    private final Map<Class<?>, Optional<List<Class<?>>>> subclasses = new HashMap<>();

    public CopyObjects(List<Class<?>> beans, BeanContainer container, CodeWalk code) {
        this.beans = new LinkedHashSet<>(beans);
        this.container = container;
        this.code = code;
        this.injections = new InjectedValues(container, true);
        all.addAll(beans);
        created.addAll(beans);
    }

    /** Returns a number that changes whenever a set grows. */
    public int size() {
        return Stream.of(all, shared, created, injected, decoded, opaque, implemented, producers, lambdas)
                .mapToInt(Set::size)
                .sum();
    }

    /** Returns whether the code of a class is read. For any other class, the {@link CallTable} decides. */
    public boolean isRead(Class<?> type) {
        return !type.isArray()
                && !Classes.isOfJdk(type)
                && !Classes.isOfMuster(type)
                && !CodeWalk.isForeign(type.getName())
                && code.verdict(type, "") != Kind.SAFE;
    }

    /** Returns a class, then its superclasses, and then all its interfaces. */
    public static List<Class<?>> supertypes(Class<?> type) {
        List<Class<?>> found = new ArrayList<>(ClassMembers.hierarchy(type).toList());
        found.add(Object.class);
        for (int i = 0; i < found.size(); i++) {
            Stream.of(found.get(i).getInterfaces())
                    .filter(each -> !found.contains(each))
                    .forEach(found::add);
        }
        return found;
    }

    /** Returns the element type of an array, or the type arguments. */
    private static List<Type> parts(Type type) {
        Class<?> raw = TypeVariables.erasure(type);
        return type instanceof ParameterizedType generic
                ? List.of(generic.getActualTypeArguments())
                : raw.isArray() ? List.of(raw.getComponentType()) : List.of();
    }

    /** Returns the concrete subclasses of a class that is read, or empty if they cannot be listed. */
    private Optional<List<Class<?>>> subclasses(Class<?> type) {
        return subclasses.computeIfAbsent(type, _ -> {
            if (Modifier.isFinal(type.getModifiers())) {
                return Optional.of(List.of());
            }
            try {
                return Optional.of(
                        type.isSealed()
                                ? List.of(type.getPermittedSubclasses())
                                : new OwnTypes(beans).implementations(type));
            } catch (IOException open) {
                return Optional.empty();
            }
        });
    }

    /** Adds the classes of the values that a codec makes for a type. */
    public void decode(Type type) {
        Class<?> raw = TypeVariables.erasure(type);
        parts(type).forEach(this::decode);
        if (beans.contains(raw) || type instanceof TypeVariable || !decoded.add(raw) || !isRead(raw)) {
            return;
        }
        if (raw.isEnum()) {
            if (!Stream.of(raw.getFields())
                    .filter(Field::isEnumConstant)
                    .allMatch(each -> shareConstant(each, null, 0))) {
                share(raw);
            }
            return;
        }
        all.add(raw);
        subclasses(raw).orElse(List.of()).forEach(this::decode);
        TypeVariables variables = new TypeVariables(raw);
        LocalFields.fields(raw).stream()
                .filter(field -> !Modifier.isTransient(field.getModifiers()))
                .forEach(field -> decode(variables.resolve(field.getGenericType())));
    }

    /** Adds the shared objects of a type. Returns false if code could change one without a visible assignment. */
    public boolean share(Type type) {
        Class<?> raw = TypeVariables.erasure(type);
        if (SharedAccess.isHarmless(raw)) {
            return true;
        }
        if (raw == ThreadLocal.class) {
            // The copy has a thread of its own.
            decode(type);
            return true;
        }
        if (raw == Optional.class) {
            return shareElements(type);
        }
        List<Class<?>> known = isRead(raw) ? subclasses(raw).orElse(null) : null;
        if (known != null) {
            return shareClass(raw) && known.stream().filter(each -> each != raw).allMatch(this::share);
        }
        boolean closed = raw.isInterface()
                && supertypes(raw).stream()
                        .noneMatch(each -> each != Object.class && code.verdict(each, "") == Kind.SAFE);
        if (closed) {
            opaque.add(raw);
        }
        return closed;
    }

    /** Does the same for the elements of an array, a collection, a map or an {@code Optional} of the JDK. */
    public boolean shareElements(Type type) {
        Class<?> raw = TypeVariables.erasure(type);
        boolean holds =
                raw == Optional.class || Collection.class.isAssignableFrom(raw) || Map.class.isAssignableFrom(raw);
        return (raw.isArray() || (holds && Classes.isOfJdk(raw)))
                && !parts(type).isEmpty()
                && parts(type).stream().allMatch(this::share);
    }

    /** Does the same for the objects of exactly one class. */
    public boolean shareClass(Class<?> type) {
        boolean visible = hasVisibleFields(type);
        if (visible) {
            all.add(type);
            shared.add(type);
        }
        return visible;
    }

    private boolean hasVisibleFields(Class<?> type) {
        return !type.isHidden()
                && ClassMembers.hierarchy(type)
                        .allMatch(each -> isRead(each) || each == Enum.class || each == Record.class);
    }

    /** Does the same for the value of a final field, which is static if the holder is null. */
    public boolean shareConstant(Field field, @Nullable Object holder, int depth) {
        try {
            return Modifier.isFinal(field.getModifiers())
                    && (SharedAccess.isHarmless(field.getType())
                            || (depth < DEPTH_MAX
                                    && (holder != null || mayInitialize(field.getDeclaringClass()))
                                    && field.trySetAccessible()
                                    && shareValue(field.get(holder), depth + 1)));
        } catch (IllegalAccessException closed) {
            return false;
        }
    }

    /** Returns whether the check may read the constants of a class, which runs its initializer if nothing else has. */
    private boolean mayInitialize(Class<?> type) {
        return beans.contains(type)
                || ClassMembers.hierarchy(type)
                        .filter(this::isRead)
                        .allMatch(each -> onlyComputes(each, "<clinit>()V", new HashSet<>()));
    }

    /** Returns whether a method uses only its own class and safe calls. */
    private boolean onlyComputes(Class<?> type, String method, Set<String> seen) {
        try {
            ClassFile file = code.file(type);
            return !seen.add(method)
                    || !file.methods().contains(method)
                    || file.body(method).instructions().stream()
                            .flatMap(each -> Stream.ofNullable(
                                    each.opcode() == Opcode.INVOKEDYNAMIC ? each.lambda() : each.use()))
                            .allMatch(use -> use.owner().replace('/', '.').equals(type.getName())
                                    ? onlyComputes(type, use.method(), seen)
                                    : CallTable.verdict(use.owner(), use.method()) == Kind.SAFE);
        } catch (IOException unreadable) {
            return false;
        }
    }

    private boolean shareValue(@Nullable Object value, int depth) {
        if (value == null
                || SharedAccess.isHarmless(value.getClass())
                || value.getClass() == Replayable.random().getClass()) {
            return true;
        }
        Class<?> type = value.getClass();
        if (UNMODIFIABLE.matcher(type.getName()).matches()) {
            List<?> contents = value instanceof Map<?, ?> map ? List.of(map.keySet(), map.values()) : List.of(value);
            return depth < DEPTH_MAX
                    && contents.stream()
                            .allMatch(each -> each instanceof Collection<?> elements
                                    && elements.stream().allMatch(element -> shareValue(element, depth + 1)));
        }
        if (type.isHidden()) {
            return shareLambda(value, depth);
        }
        if (!shared.contains(type)
                && hasVisibleFields(type)
                && LocalFields.fields(type).stream().allMatch(field -> shareConstant(field, value, depth))
                && ClassMembers.fields(type)
                        .noneMatch(field -> field.isSynthetic() && !Modifier.isStatic(field.getModifiers()))) {
            all.add(type);
            return true;
        }
        return shareClass(type);
    }

    /** A lambda shares what it has captured. The predicates of a pattern hold only that pattern. */
    private boolean shareLambda(Object lambda, int depth) {
        Class<?> host = hostOf(lambda.getClass()).orElse(Object.class);
        if (!isRead(host)) {
            return host == Pattern.class;
        }
        lambdas.add(lambda.getClass());
        return Stream.of(lambda.getClass().getDeclaredFields()).allMatch(field -> shareConstant(field, lambda, depth));
    }

    /** Returns the class whose code has created a lambda; empty for any other hidden class. */
    public static Optional<Class<?>> hostOf(Class<?> lambda) {
        int end = lambda.getName().indexOf("$$Lambda");
        return end < 0 ? Optional.empty() : Classes.load(lambda.getName().substring(0, end), lambda);
    }

    /** Returns the type of the values of a list or map of the JDK whose keys can be shared, or null. */
    public @Nullable Type valuesOf(Type type) {
        List<Type> parts = parts(type);
        return Classes.isOfJdk(TypeVariables.erasure(type))
                        && !parts.isEmpty()
                        && parts.subList(0, parts.size() - 1).stream().allMatch(this::share)
                ? parts.getLast()
                : null;
    }

    public boolean isInjectionPoint(Field field) {
        return injections.isInjectionPoint(field);
    }

    /**
     * Adds what the container injects, with the result of {@link #share}.
     *
     * @param own whether the point belongs to the copy, so that its dependent objects do too
     */
    public boolean inject(AnnotatedElement point, Type declared, boolean own) {
        Type type = Injections.element(declared);
        Class<?> wanted = TypeVariables.erasure(type);
        if (InjectedValues.isSetting(point, wanted)) {
            implemented.add(wanted);
            return own || (wanted.isInterface() && isRead(wanted)) || share(type);
        }
        if (point.isAnnotationPresent(Deterministic.class) || wanted == InjectionPoint.class) {
            return true;
        }
        List<Bean<?>> found = Injections.beans(
                container,
                type,
                Injections.qualifiers(
                        container,
                        List.of(point.getAnnotations()),
                        point instanceof Field field ? field.getName() : ""));
        boolean visible = !found.isEmpty() || beans.contains(wanted) || share(type);
        for (Bean<?> bean : found) {
            visible &= supply(bean, type, bean.getScope() == Dependent.class && (own || !type.equals(declared)));
        }
        return visible;
    }

    private boolean supply(Bean<?> bean, Type type, boolean fresh) {
        Class<?> owner = bean.getBeanClass();
        boolean own = owner != null && new OwnTypes(beans).contains(owner);
        if (owner == null || !isRead(owner) || !(own || isRead(TypeVariables.erasure(type)))) {
            return share(type);
        }
        Member producer = injections.producer(bean, owner);
        boolean creates = fresh && own;
        if (creates && producer instanceof Method method) {
            producers.add(method);
            return Modifier.isStatic(method.getModifiers())
                    || container.getBeans(owner, Any.Literal.INSTANCE).stream()
                            .allMatch(each -> supplyInstance(owner, each.getScope() == Dependent.class));
        }
        boolean isClass = producer == null
                && TypeVariables.erasure(type).isAssignableFrom(owner)
                && !Modifier.isAbstract(owner.getModifiers());
        return isClass ? supplyInstance(owner, creates) : share(type);
    }

    private boolean supplyInstance(Class<?> bean, boolean fresh) {
        if (fresh || beans.contains(bean)) {
            all.add(bean);
            created.add(bean);
            return true;
        }
        injected.add(bean);
        return shareClass(bean);
    }
}
