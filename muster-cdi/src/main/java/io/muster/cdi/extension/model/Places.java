package io.muster.cdi.extension.model;

import io.muster.bytecode.ClassFile;
import io.muster.bytecode.Classes;
import io.muster.bytecode.MethodBody.Instruction;
import java.io.IOException;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the declaration and the source line of a name in a message, such as {@code Stock.receive(String,int)}. */
public final class Places {
    private static final Pattern NAME = Pattern.compile("([^.:( ]+)(?:\\.([^.:( ]+))?(?:\\(([^)]*)\\))?");

    private final Set<Class<?>> classes = new LinkedHashSet<>();

    /** Adds a class that messages may name, with its superclasses. Among classes with one name, the first is used. */
    public void add(Class<?> type) {
        ClassMembers.hierarchy(type).forEach(classes::add);
        classes.addAll(List.of(type.getInterfaces()));
    }

    /** Returns the classes that were added. */
    public List<Class<?>> classes() {
        return List.copyOf(classes);
    }

    /** Returns a place such as {@code Stock.java:12}. It omits what the class file lacks. */
    public static String of(ClassFile file, int line) {
        return line == 0 || file.source().isEmpty() ? file.source() : file.source() + ":" + line;
    }

    /** Returns whether every declaration that a name can mean is reviewed, by itself or by its class. */
    boolean isAcknowledged(String where, Reviews reviews) {
        List<Declaration> found = find(where);
        return !found.isEmpty()
                && found.stream()
                        .allMatch(each -> isReviewedClass(each.type(), reviews) || reviews.covers(each.element()));
    }

    /** A superclass may belong to a library, so a review of all its known subclasses counts too. */
    private boolean isReviewedClass(Class<?> type, Reviews reviews) {
        List<Class<?>> subclasses =
                classes.stream().filter(each -> each.getSuperclass() == type).toList();
        return reviews.covers(type)
                || (Modifier.isAbstract(type.getModifiers())
                        && !subclasses.isEmpty()
                        && subclasses.stream().allMatch(each -> isReviewedClass(each, reviews)));
    }

    /** Returns whether a name means a class of the application, or a member of one. */
    boolean isKnown(String where) {
        return !find(where).isEmpty();
    }

    /**
     * Returns the declarations on which a review acknowledges the problems of a name. The class stands for a member
     * that it inherits from a library.
     */
    List<AnnotatedElement> reviewable(String where) {
        return find(where).stream()
                .map(each -> each.element() instanceof Member member
                                && !Classes.sameApplication(member.getDeclaringClass(), each.type())
                        ? each.type()
                        : each.element())
                .distinct()
                .toList();
    }

    /** Returns the place of a name, or an empty string if it means no known class. */
    String locate(String where) {
        List<Declaration> found = find(where);
        if (found.isEmpty()) {
            return "";
        }
        AnnotatedElement element = found.getFirst().element();
        try {
            ClassFile file = ClassFile.of(
                    element instanceof Member member
                            ? member.getDeclaringClass()
                            : found.getFirst().type());
            return of(file, line(file, element));
        } catch (IOException generated) {
            return "";
        }
    }

    /**
     * Returns the first line of a method's code, or the first line that uses a field, or else the first line of code in
     * the class. A class file has no lines for declarations.
     */
    private static int line(ClassFile file, AnnotatedElement element) throws IOException {
        TreeSet<Integer> own = new TreeSet<>();
        TreeSet<Integer> all = new TreeSet<>();
        for (String method : file.methods()) {
            boolean named = element instanceof Method wanted
                    && Classes.signature(wanted).equals(method);
            for (Instruction instruction : file.body(method).instructions()) {
                ClassFile.Use use = instruction.use();
                all.add(instruction.line());
                if (named
                        || (element instanceof Field field
                                && use != null
                                && use.method()
                                        .equals(field.getName()
                                                + field.getType().descriptorString()))) {
                    own.add(instruction.line());
                }
            }
        }
        return Stream.concat(own.stream(), all.stream()).findFirst().orElse(0);
    }

    private record Declaration(Class<?> type, AnnotatedElement element) {}

    private List<Declaration> find(String where) {
        Matcher name = NAME.matcher(where);
        if (!name.lookingAt()) {
            return List.of();
        }
        // Compare the binary name first, because the simple name of a nested class loads the enclosing class.
        List<Class<?>> named = classes.stream()
                .filter(type -> type.getName().equals(where)
                        || (type.getName().endsWith(name.group(1))
                                && type.getSimpleName().equals(name.group(1))))
                .toList();
        List<Declaration> members = named.stream()
                .flatMap(type -> members(type, name.group(2), name.group(3)).stream()
                        .map(member -> new Declaration(type, member)))
                .toList();
        return members.isEmpty()
                ? named.stream().map(type -> new Declaration(type, type)).toList()
                : members;
    }

    private static List<AnnotatedElement> members(Class<?> type, @Nullable String name, @Nullable String parameters) {
        List<AnnotatedElement> found = new ArrayList<>();
        if (parameters == null) {
            ClassMembers.hierarchy(type)
                    .flatMap(at -> ClassMembers.declared(at::getDeclaredFields).stream())
                    .filter(field -> field.getName().equals(name))
                    .forEach(found::add);
        }
        Stream.concat(
                        ClassMembers.methods(type).stream(),
                        ClassMembers.declared(type::getMethods).stream().filter(Method::isDefault))
                .filter(method -> method.getName().equals(name))
                .filter(method -> parameters == null
                        || Stream.of(method.getParameterTypes())
                                .map(Class::getSimpleName)
                                .collect(Collectors.joining(","))
                                .equals(parameters))
                .forEach(found::add);
        return found;
    }
}
