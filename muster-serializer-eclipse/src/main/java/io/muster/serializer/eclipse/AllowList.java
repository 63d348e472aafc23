package io.muster.serializer.eclipse;

import io.muster.ObjectGraph;
import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The classes that one field may hold. It is checked when a graph is saved and again when it is loaded. */
final class AllowList {
    private final Set<Type> types = new HashSet<>();
    private final List<String> packages;
    private final ClassLoader loader;
    private final String rootType;

    AllowList(Field field) {
        ObjectGraph annotation = field.getAnnotation(ObjectGraph.class);
        if (field.getType().isPrimitive()) {
            throw new IllegalArgumentException("a primitive is no object graph");
        }
        packages = Arrays.stream(annotation.allowPackages())
                .map(name -> name.strip().replaceAll("\\.?\\*?$", "") + ".")
                .toList();
        loader = field.getDeclaringClass().getClassLoader();
        rootType = field.getGenericType().getTypeName();
        add(field.getGenericType(), field.getName());
        addAll(annotation.allow(), field.getName());
    }

    private void addAll(Type[] all, String where) {
        Arrays.stream(all).forEach(type -> add(type, where));
    }

    private void add(Type type, String where) {
        if (!types.add(type)) {
            return;
        }
        switch (type) {
            case Class<?> array when array.isArray() -> add(array.getComponentType(), where);
            case Class<?> plain -> addClass(plain, where);
            case ParameterizedType generic -> {
                add(generic.getRawType(), where);
                addAll(generic.getActualTypeArguments(), where);
            }
            case GenericArrayType array -> add(array.getGenericComponentType(), where);
            case WildcardType wildcard -> addAll(wildcard.getUpperBounds(), where);
            case TypeVariable<?> variable -> addAll(variable.getBounds(), where);
            default -> throw new IllegalArgumentException(where + " has the unknown type " + type);
        }
    }

    private void addClass(Class<?> type, String where) {
        boolean concrete = !Modifier.isAbstract(type.getModifiers());
        if (concrete && !contains(type)) {
            throw new IllegalArgumentException(
                    where + " has the type " + type.getName() + ", which an object graph cannot hold");
        }
        if (Classes.isJdk(type) || type.isEnum() || JdkTypes.supports(type)) {
            return;
        }
        if (type.isSealed()) {
            addAll(type.getPermittedSubclasses(), where);
        }
        if (type.getGenericSuperclass() instanceof ParameterizedType parent) {
            addAll(parent.getActualTypeArguments(), where);
        }
        for (Field field : Classes.fields(type)) {
            if (!field.isSynthetic()) {
                add(field.getGenericType(), type.getSimpleName() + "." + field.getName());
            }
        }
    }

    /** Returns whether the graph may hold an instance of a class. */
    boolean contains(Class<?> type) {
        if (type.isArray()) {
            Class<?> element = type.getComponentType();
            return element.isPrimitive() || types.contains(element) || contains(element);
        }
        if (JdkTypes.supports(type) || (Classes.isJdk(type) && type.isEnum())) {
            return true;
        }
        return !Classes.isJdk(type)
                && !type.isHidden()
                && !type.isAnonymousClass()
                && !Classes.extendsJdk(type)
                && !Classes.hidesState(type)
                && (types.contains(type) || packages.stream().anyMatch(type.getName()::startsWith));
    }

    String rootType() {
        return rootType;
    }

    ClassLoader loader() {
        return loader;
    }

    /** Finds a class that a snapshot names, without initializing it. */
    Class<?> load(String name) {
        Class<?> type;
        try {
            type = Class.forName(name, false, loader);
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(
                    "the snapshot holds class " + name
                            + ", which this build lacks. Start the previous build, and migrate to a new class",
                    e);
        }
        if (!contains(type)) {
            throw refusal(type);
        }
        return type;
    }

    static IllegalStateException refusal(Class<?> type) {
        String remedy = type.isHidden() || type.isAnonymousClass()
                ? "Replace the lambda or anonymous class by a named class"
                : Classes.isJdk(type) || Classes.extendsJdk(type)
                        ? "Use a supported class of the JDK, or make its field transient"
                        : Classes.hidesState(type)
                                ? "It keeps content in transient fields, so use another class"
                                : "Add it to @ObjectGraph(allow = ...)";
        return new IllegalStateException("class " + type.getName() + " is not allowed in this graph. " + remedy);
    }
}
