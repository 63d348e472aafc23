package io.muster.cdi;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Finds the types of the public API: the roots, their nested types, and every type that their signatures reach. */
final class PublicApi {
    static final Path ROOTS = Path.of("../config/api/roots.txt");

    private static final Pattern OWN_TYPE = Pattern.compile("io\\.muster(\\.[a-z]\\w*)*\\.[A-Z][\\w$]*");

    private final Deque<Class<?>> pending = new ArrayDeque<>();

    private PublicApi() {}

    /** Returns the binary names of the API types, starting from the roots among some classes. */
    static SortedSet<String> typesIn(JavaClasses classes) throws IOException {
        List<String> roots = Files.readAllLines(ROOTS);
        PublicApi api = new PublicApi();
        for (JavaClass type : classes) {
            if (type.isTopLevelClass()
                    && (roots.contains(type.getName()) || roots.contains(type.getPackageName() + ".*"))) {
                api.pending.add(load(type.getName()));
            }
        }
        SortedSet<String> names = new TreeSet<>();
        while (!api.pending.isEmpty()) {
            Class<?> type = api.pending.poll();
            if (isVisible(type.getModifiers()) && names.add(type.getName())) {
                api.pending.addAll(List.of(type.getDeclaredClasses()));
                for (Constructor<?> constructor : type.getDeclaredConstructors()) {
                    api.follow(constructor, constructor.toGenericString());
                }
                api.followMembers(type);
            }
        }
        return names;
    }

    /** Members of a hidden supertype count as members of the visible type. */
    private void followMembers(Class<?> type) {
        for (Field field : type.getDeclaredFields()) {
            follow(field, field.toGenericString());
        }
        for (Method method : type.getDeclaredMethods()) {
            follow(method, method.toGenericString());
        }
        List<Class<?>> parents = new ArrayList<>(List.of(type.getInterfaces()));
        if (type.getSuperclass() != null) {
            parents.add(type.getSuperclass());
        }
        for (Class<?> parent : parents) {
            if (isVisible(parent.getModifiers())) {
                followNames(parent.getName());
            } else {
                followMembers(parent);
            }
        }
    }

    private void follow(Member member, String signature) {
        if (isVisible(member.getModifiers()) && !member.isSynthetic()) {
            followNames(signature);
        }
    }

    private void followNames(String text) {
        OWN_TYPE.matcher(text).results().forEach(name -> pending.add(load(name.group())));
    }

    private static Class<?> load(String name) {
        try {
            return Class.forName(name, false, PublicApi.class.getClassLoader());
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException("the API type " + name + " does not exist", e);
        }
    }

    private static boolean isVisible(int modifiers) {
        return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
    }
}
