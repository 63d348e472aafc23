package io.muster.codec.shape;

import io.muster.Sensitive;
import io.muster.codec.type.Losses;
import io.muster.codec.type.Masks;
import io.muster.codec.type.RemovedMembers;
import io.muster.codec.type.TypeVariables;
import io.muster.codec.type.UnsupportedTypes;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Derives from the fields of a class which of its JSON members are sensitive and which hold an unordered set. The JSON
 * library decides the structure, so members are recognized by name, at any depth.
 */
public final class JsonMembers {
    private static final Set<String> NAMING = Set.of("JsonProperty", "JsonbProperty", "JsonGetter");
    private static final Pattern SEPARATORS = Pattern.compile("[-_. \\p{Cntrl}]");
    private static final Set<String> SUBTYPES = Set.of("JsonSubTypes", "JsonbTypeInfo");

    private static final Pattern GETTER = Pattern.compile("^(get|is)(?=\\p{Lu})");
    private static final int VERDICTS_MAX = 1000;

    private final Set<Class<?>> seen = new HashSet<>();
    private final Set<String> sensitive = new HashSet<>();
    private final Set<String> sets = new HashSet<>();
    private final Set<String> others = new HashSet<>();
    private final Set<String> plainNames = new TreeSet<>();
    private final Set<String> dropped = new HashSet<>();
    private final Map<String, List<Field>> fieldsByName = new HashMap<>();
    private final Set<Class<?>> open = new HashSet<>();
    /** The plain names of the properties that are written but not read. */
    private final Set<String> derived = new HashSet<>();

    /** The plain names for which a class has a field, a setter or a parameter. */
    private final Set<String> assignable = new HashSet<>();

    private final Map<Property, Boolean> verdicts = new ConcurrentHashMap<>();
    private final boolean isSet;
    private Class<?> owner = Object.class;
    private boolean usesJsonb;

    private record Property(Class<?> type, String name) {}

    JsonMembers(Type type) {
        visit(type);
        isSet = isUnordered(TypeVariables.erasure(type));
        sets.removeAll(others);
        derived.removeAll(assignable);
    }

    /**
     * Returns the identifiers of the members whose values must be masked for display, in the format of {@link Masks}.
     */
    Set<String> sensitive() {
        return sensitive;
    }

    /** Returns whether the type that is stored as JSON is itself an unordered set, as opposed to containing one. */
    boolean isSet() {
        return isSet;
    }

    /** Returns the fields that the JSON member {@code name} may map to, in a class, its superclasses and subclasses. */
    List<Field> fields(Class<?> type, String name) {
        return fieldsByName.getOrDefault(plain(name), List.of()).stream()
                .filter(field -> isRelated(type, field.getDeclaringClass()))
                .toList();
    }

    /**
     * Returns whether a class accepts JSON members of any name, by {@code @JsonAnyGetter} or {@code @JsonAnySetter}.
     */
    boolean hasExtraMembers(Class<?> type) {
        return open.stream().anyMatch(each -> isRelated(type, each));
    }

    private static boolean isRelated(Class<?> one, Class<?> other) {
        return one.isAssignableFrom(other) || other.isAssignableFrom(one);
    }

    boolean holdsSet(String name) {
        return !sets.isEmpty() && sets.contains(Masks.hash(name));
    }

    /** Returns whether the type that is stored as JSON, or any class that it contains, has a JSON-B annotation. */
    boolean usesJsonb() {
        return usesJsonb;
    }

    private static boolean isUnordered(Class<?> type) {
        return type == Set.class || type == HashSet.class;
    }

    private void visit(@Nullable Type type) {
        switch (type) {
            case Class<?> plain when plain.isArray() -> visit(plain.getComponentType());
            case Class<?> plain when !UnsupportedTypes.isPlatform(plain) && seen.add(plain) -> visitClass(plain);
            case ParameterizedType generic -> {
                visit(generic.getRawType());
                Stream.of(generic.getActualTypeArguments()).forEach(this::visit);
            }
            case GenericArrayType array -> visit(array.getGenericComponentType());
            case WildcardType wildcard -> visit(wildcard.getUpperBounds()[0]);
            case null, default -> {}
        }
    }

    private void visitClass(Class<?> type) {
        owner = owner == Object.class ? type : owner;
        RemovedMembers.droppedBy(type).forEach(name -> dropped.add(plain(name)));
        Stream.<AnnotatedElement[]>of(
                        new AnnotatedElement[] {type},
                        type.getDeclaredFields(),
                        type.getDeclaredMethods(),
                        type.getDeclaredConstructors())
                .flatMap(Stream::of)
                .flatMap(element -> Stream.of(element.getAnnotations()))
                .forEach(annotation -> visitAnnotation(type, annotation));
        for (Field field : type.getDeclaredFields()) {
            if (!Modifier.isStatic(field.getModifiers()) && !field.isSynthetic()) {
                for (String name : names(field)) {
                    plainNames.add(plain(name));
                    (isReadOnly(field) ? derived : assignable).add(plain(name));
                    fieldsByName
                            .computeIfAbsent(plain(name), _ -> new ArrayList<>())
                            .add(field);
                    (isUnordered(field.getType()) ? sets : others).add(Masks.hash(name));
                    if (field.isAnnotationPresent(Sensitive.class)) {
                        sensitive.add(Masks.ofMember(type.getSimpleName(), name, List.of()));
                    }
                }
                visit(field.getGenericType());
            }
        }
        Stream.of(type.getDeclaredMethods()).forEach(this::visitMethod);
        Stream.<Executable[]>of(type.getDeclaredConstructors(), type.getDeclaredMethods())
                .flatMap(Stream::of)
                .flatMap(code -> Stream.of(code.getParameters()))
                .filter(parameter -> !isReadOnly(parameter))
                .forEach(parameter -> assignable.add(plain(givenName(parameter))));
        visit(type.getGenericSuperclass());
        if (type.isSealed()) {
            Stream.of(type.getPermittedSubclasses()).forEach(this::visit);
        }
    }

    private void visitMethod(Method method) {
        String given = givenName(method);
        Matcher getter = GETTER.matcher(method.getName());
        if (method.getParameterCount() > 0) {
            assignable.add(plain(given.isEmpty() ? method.getName().replaceFirst("^set", "") : given));
        } else if ((getter.find() || !given.isEmpty()) && !Modifier.isStatic(method.getModifiers())) {
            // Jackson fills a collection or map through its getter.
            boolean filled = !method.getDeclaringClass().isRecord()
                    && !isReadOnly(method)
                    && Stream.of(Collection.class, Map.class)
                            .anyMatch(container -> container.isAssignableFrom(method.getReturnType()));
            (filled ? assignable : derived).add(plain(given.isEmpty() ? getter.replaceFirst("") : given));
        }
    }

    private static boolean isReadOnly(AnnotatedElement element) {
        return Stream.of(element.getAnnotations())
                .anyMatch(annotation -> attribute(annotation, "access") instanceof Enum<?> access
                        && access.name().equals("READ_ONLY"));
    }

    private void visitAnnotation(Class<?> annotated, Annotation annotation) {
        if (annotation.annotationType().getSimpleName().matches("JsonAny[GS]etter")) {
            open.add(annotated);
        }
        usesJsonb |= annotation.annotationType().getName().startsWith("jakarta.json.bind.");
        if (SUBTYPES.contains(annotation.annotationType().getSimpleName())
                && attribute(annotation, "value") instanceof Annotation[] subtypes) {
            for (Annotation subtype : subtypes) {
                Object named = attribute(subtype, "type");
                if ((named != null ? named : attribute(subtype, "value")) instanceof Class<?> type) {
                    visit(type);
                }
            }
        }
    }

    /**
     * Returns the names that a field may have in JSON: its Java name, and any given by Jackson or JSON-B annotations on
     * the field or its getter.
     */
    private static List<String> names(Field field) {
        List<String> names = new ArrayList<>(List.of(field.getName()));
        Stream<Method> getters = Stream.of(field.getDeclaringClass().getDeclaredMethods())
                .filter(method -> Stream.of("", "get", "is")
                        .anyMatch(prefix -> method.getName().equalsIgnoreCase(prefix + field.getName())));
        Stream.<AnnotatedElement>concat(Stream.of(field), getters)
                .map(JsonMembers::givenName)
                .filter(name -> !name.isEmpty())
                .forEach(names::add);
        return names;
    }

    /** Returns the name that an annotation of Jackson or JSON-B gives an element, or the empty string. */
    static String givenName(AnnotatedElement element) {
        for (Annotation annotation : element.getAnnotations()) {
            if (NAMING.contains(annotation.annotationType().getSimpleName())
                    && attribute(annotation, "value") instanceof String name) {
                return name;
            }
        }
        return "";
    }

    static @Nullable Object attribute(Annotation annotation, String name) {
        try {
            return annotation.annotationType().getMethod(name).invoke(annotation);
        } catch (ReflectiveOperationException absent) {
            return null;
        }
    }

    /** Returns the first class of the application that the type contains. */
    public Class<?> owner() {
        return owner;
    }

    /** Returns the names of the JSON members, in lower case and without separators. */
    public List<String> plainNames() {
        return List.copyOf(plainNames);
    }

    /** Returns the properties that are written but not read, such as those of a getter without a field. */
    public List<String> derivedProperties() {
        return derived.stream().map(name -> owner.getSimpleName() + "." + name).toList();
    }

    /** Returns whether the library reads a property of a class. The result of the costly {@code test} is kept. */
    boolean reads(Class<?> type, String name, BooleanSupplier test) {
        Property property = new Property(type, name);
        Boolean verdict = verdicts.get(property);
        if (verdict == null) {
            verdict = test.getAsBoolean();
            if (verdicts.size() >= VERDICTS_MAX) {
                verdicts.clear();
            }
            verdicts.put(property, verdict);
        }
        return verdict;
    }

    /** Reports to {@link Losses} a property that the JSON library has ignored, unless it is dropped or derived. */
    void reportIgnored(String property) {
        String name = plain(property);
        if (!derived.contains(name)) {
            Losses.addProperty(owner.getSimpleName() + "." + name, dropped.contains(name));
        }
    }

    /** Lowercases a name and removes its separators, so that it matches under any JSON naming strategy. */
    private static String plain(String name) {
        return SEPARATORS.matcher(name).replaceAll("").toLowerCase(Locale.ROOT);
    }
}
