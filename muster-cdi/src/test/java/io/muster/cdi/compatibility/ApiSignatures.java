package io.muster.cdi.compatibility;

import java.lang.annotation.ElementType;
import java.lang.annotation.Target;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Describes public types as lines of text, one fact a line, so that a compatible change only adds lines.
 *
 * <p>Each line starts with the binary name of its type. The description includes every type of Muster that a signature
 * reaches.
 */
final class ApiSignatures {
    /** Starts the fact that implementations of a type must provide a member. */
    static final String REQUIRES = " requires ";

    /** Starts the fact that an exhaustive switch over a type handles a constant or a subtype. */
    static final String CASE = " case ";

    /** The fact that the Javadoc of a type has announced further cases since its first release. */
    static final String MAY_GAIN_CASES = " may gain cases";

    private static final String COMPONENTS = " components [";
    private static final Pattern OWN_TYPE = Pattern.compile("io\\.muster\\.[\\w.$]*\\w");

    private final SortedSet<String> lines = new TreeSet<>();
    private final Deque<Class<?>> pending = new ArrayDeque<>();
    private final Set<Class<?>> seen = new HashSet<>();

    private ApiSignatures() {}

    static SortedSet<String> of(Collection<Class<?>> roots) {
        ApiSignatures api = new ApiSignatures();
        api.pending.addAll(roots);
        while (!api.pending.isEmpty()) {
            Class<?> type = api.pending.poll();
            if (isVisible(type.getModifiers()) && api.seen.add(type)) {
                api.describe(type);
            }
        }
        return api.lines;
    }

    /** Returns the released facts that no longer hold, and the additions with which released programs would break. */
    static List<String> breaks(Collection<String> released, Set<String> current) {
        List<String> breaks = new ArrayList<>();
        Set<String> known = new HashSet<>(released);
        for (String line : released) {
            if (!current.contains(line) && !line.contains(REQUIRES) && !line.endsWith(MAY_GAIN_CASES)) {
                breaks.add(
                        (line.contains(COMPONENTS) ? "record patterns need exactly: " : "removed or changed: ") + line);
            }
        }
        Set<String> switchable = typesWithCases(released);
        for (String line : current) {
            String type = typeOf(line);
            if (known.contains(line)) {
                continue;
            }
            if (line.contains(REQUIRES) && known.contains(type + " is extensible")) {
                breaks.add("new abstract member, give it a default: " + line);
            } else if (line.contains(CASE) && switchable.contains(type) && !known.contains(type + MAY_GAIN_CASES)) {
                breaks.add("new case that the released Javadoc did not announce: " + line);
            }
        }
        return breaks;
    }

    /** Returns the names of the enums and sealed types over which a program can switch without a default. */
    static Set<String> typesWithCases(Collection<String> lines) {
        return lines.stream()
                .filter(line -> line.startsWith(CASE, line.indexOf(' ')))
                .map(ApiSignatures::typeOf)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    static String typeOf(String line) {
        return line.substring(0, line.indexOf(' '));
    }

    static Class<?> load(String name) {
        try {
            return Class.forName(name, false, ApiSignatures.class.getClassLoader());
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException("the API type " + name + " does not exist", e);
        }
    }

    private void describe(Class<?> type) {
        add(
                type,
                "is " + kind(type)
                        + (type.getTypeParameters().length == 0 ? "" : " " + list(type.getTypeParameters())));
        boolean extensible = !type.isSealed()
                && !Modifier.isFinal(type.getModifiers())
                && (type.isInterface()
                        || Arrays.stream(type.getDeclaredConstructors()).anyMatch(ApiSignatures::isVisible));
        if (extensible) {
            add(type, "is extensible");
        }
        if (type.isRecord()) {
            // Record patterns depend on the number and the order of the components.
            add(
                    type,
                    "components "
                            + Arrays.stream(type.getRecordComponents())
                                    .map(each -> each.getName())
                                    .toList());
        }
        describeCases(type);
        if (type.isAnnotation()) {
            describeAnnotation(type);
        }
        describeMembers(type, type, extensible);
        for (Constructor<?> constructor : type.getDeclaredConstructors()) {
            if (isVisible(constructor)) {
                add(type, "new" + parameters(constructor));
            }
        }
        pending.addAll(List.of(type.getDeclaredClasses()));
    }

    /** A switch over a sealed type that has a hidden subtype needs a default, so that type has no cases. */
    private void describeCases(Class<?> type) {
        if (type.isEnum()) {
            Arrays.stream(type.getFields())
                    .filter(Field::isEnumConstant)
                    .forEach(constant -> lines.add(type.getName() + CASE + constant.getName()));
        } else if (type.isSealed()) {
            List<Class<?>> subtypes = List.of(type.getPermittedSubclasses());
            if (subtypes.stream().allMatch(subtype -> isVisible(subtype.getModifiers()))) {
                subtypes.forEach(subtype -> add(type, "case " + subtype.getName()));
            }
        }
    }

    /** A program depends on the defaults that it leaves out, and on the places where it uses the annotation. */
    private void describeAnnotation(Class<?> type) {
        for (Method element : type.getDeclaredMethods()) {
            if (element.getDefaultValue() != null) {
                String value = Arrays.deepToString(new Object[] {element.getDefaultValue()});
                lines.add(type.getName() + " default " + element.getName() + " " + value);
            }
        }
        Target target = type.getAnnotation(Target.class);
        for (ElementType place : target == null ? new ElementType[0] : target.value()) {
            add(type, "annotates " + place);
        }
    }

    /** Members of a hidden supertype count as members of the visible type. */
    private void describeMembers(Class<?> type, Class<?> declaring, boolean extensible) {
        for (Field field : declaring.getDeclaredFields()) {
            if (isVisible(field)) {
                add(type, "field " + isStatic(field) + field.getGenericType().getTypeName() + " " + field.getName());
            }
        }
        for (Method method : declaring.getDeclaredMethods()) {
            if (isVisible(method) && !isInheritedFromObject(method)) {
                String call = method.getName() + parameters(method);
                add(
                        type,
                        "method " + isStatic(method)
                                + method.getGenericReturnType().getTypeName() + " " + call);
                if (extensible && Modifier.isAbstract(method.getModifiers()) && method.getDefaultValue() == null) {
                    lines.add(type.getName() + REQUIRES + call);
                }
            }
        }
        List<Class<?>> parents = new ArrayList<>(List.of(declaring.getInterfaces()));
        if (declaring.getSuperclass() != null) {
            parents.add(declaring.getSuperclass());
        }
        for (Class<?> parent : parents) {
            if (!isVisible(parent.getModifiers())) {
                describeMembers(type, parent, extensible);
            } else if (!List.of(Object.class, Record.class, Enum.class).contains(parent)) {
                add(type, "extends " + parent.getName());
            }
        }
    }

    private void add(Class<?> type, String fact) {
        lines.add(type.getName() + " " + fact);
        OWN_TYPE.matcher(fact).results().forEach(name -> pending.add(load(name.group())));
    }

    private static String kind(Class<?> type) {
        if (type.isInterface()) {
            return type.isAnnotation() ? "annotation" : "interface";
        }
        return type.isEnum() ? "enum" : "class";
    }

    private static String parameters(Executable executable) {
        Type[] thrown = executable.getGenericExceptionTypes();
        return list(executable.getGenericParameterTypes())
                + (executable.isVarArgs() ? " varargs" : "")
                + (thrown.length == 0 ? "" : " throws " + list(thrown));
    }

    private static String list(Type[] types) {
        return Arrays.stream(types).map(Type::getTypeName).collect(Collectors.joining(", ", "(", ")"));
    }

    private static boolean isInheritedFromObject(Method method) {
        return Arrays.stream(Object.class.getMethods())
                .anyMatch(own -> own.getName().equals(method.getName())
                        && Arrays.equals(own.getParameterTypes(), method.getParameterTypes()));
    }

    private static String isStatic(Member member) {
        return Modifier.isStatic(member.getModifiers()) ? "static " : "";
    }

    private static boolean isVisible(Member member) {
        return isVisible(member.getModifiers()) && !member.isSynthetic();
    }

    private static boolean isVisible(int modifiers) {
        return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
    }
}
