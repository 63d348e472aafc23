package io.muster.bytecode;

import io.muster.bytecode.ClassFile.Use;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Reflects on the members and types that code names. Annotations are matched by name: this module lacks CDI's API. */
final class Declarations {
    private Declarations() {}

    /** Returns a class, then its superclasses, and then its interfaces. */
    static List<Class<?>> hierarchy(Class<?> type) {
        List<Class<?>> found = new ArrayList<>();
        for (Class<?> at = type; at != null; at = at.getSuperclass()) {
            found.add(at);
        }
        for (int i = 0; i < found.size(); i++) {
            Stream.of(found.get(i).getInterfaces())
                    .filter(each -> !found.contains(each))
                    .forEach(found::add);
        }
        return found;
    }

    /** Returns the field that code in the class {@code user} names. */
    static Optional<Field> field(Use use, Class<?> user) {
        return Classes.load(use.owner(), user).stream()
                .flatMap(owner -> hierarchy(owner).stream())
                .flatMap(type -> Stream.of(type.getDeclaredFields()))
                .filter(field -> field.getName().equals(use.name()))
                .findFirst();
    }

    /** Returns the declared methods and constructors, in an order that is the same in every JVM. */
    static List<Executable> code(Class<?> type) {
        return Stream.<Executable>concat(
                        Stream.of(type.getDeclaredConstructors()), Stream.of(type.getDeclaredMethods()))
                .sorted(Comparator.comparing(Classes::signature))
                .toList();
    }

    /** Returns the names and descriptors of the methods through which the JDK can call an instance of a class. */
    static List<String> calledByJdk(Class<?> type) {
        return hierarchy(type).stream()
                .filter(Classes::isOfJdk)
                .flatMap(supertype -> Stream.of(supertype.getDeclaredMethods()))
                .filter(method -> (method.getModifiers() & (Modifier.PRIVATE | Modifier.STATIC | Modifier.FINAL)) == 0)
                .map(Classes::signature)
                .sorted()
                .toList();
    }

    /** Returns the classes in a generic type, with the elements of arrays. A type variable yields {@code Object}. */
    static Stream<Class<?>> classes(Type type) {
        return switch (type) {
            case Class<?> plain ->
                plain.isArray() ? Stream.concat(Stream.of(plain), classes(plain.componentType())) : Stream.of(plain);
            case ParameterizedType generic ->
                Stream.concat(Stream.of(generic.getRawType()), Stream.of(generic.getActualTypeArguments()))
                        .flatMap(Declarations::classes);
            case GenericArrayType array -> classes(array.getGenericComponentType());
            case WildcardType wildcard -> classes(wildcard.getUpperBounds()[0]);
            default -> Stream.of(Object.class);
        };
    }

    /** Returns whether an element has an annotation with one of some simple names. */
    static boolean has(AnnotatedElement element, String... annotations) {
        return Stream.of(element.getAnnotations())
                .anyMatch(each ->
                        List.of(annotations).contains(each.annotationType().getSimpleName()));
    }

    /** Returns an attribute of the annotation with a simple name, or empty if the element has no such annotation. */
    static Optional<String> attribute(AnnotatedElement element, String annotation, String name) {
        for (Annotation each : element.getAnnotations()) {
            if (each.annotationType().getSimpleName().equals(annotation)) {
                try {
                    return Optional.of(
                            String.valueOf(each.annotationType().getMethod(name).invoke(each)));
                } catch (ReflectiveOperationException namesake) {
                    // Another annotation has the same simple name.
                }
            }
        }
        return Optional.empty();
    }
}
