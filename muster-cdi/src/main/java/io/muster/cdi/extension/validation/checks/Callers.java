package io.muster.cdi.extension.validation.checks;

import io.muster.bytecode.Classes;
import io.muster.cdi.CallOptions;
import io.muster.cdi.EventsMissed;
import io.muster.cdi.extension.model.ClassMembers;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.Roles;
import io.muster.cdi.extension.validation.flow.ApplicationClasses;
import io.muster.cdi.extension.validation.flow.CodeWalk;
import io.muster.cdi.extension.validation.flow.CopyObjects;
import io.muster.codec.type.TypeVariables;
import jakarta.enterprise.inject.Any;
import jakarta.enterprise.inject.spi.Bean;
import jakarta.enterprise.inject.spi.BeanContainer;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the classes of an application that can call its replicated beans. */
public final class Callers {
    private Callers() {}

    /**
     * Returns the beans and other injected classes that name a replicated bean or another such class, directly or by a
     * supertype. They are ordered by name, and include no replicated bean.
     */
    static List<Class<?>> of(Set<Class<?>> replicated, BeanContainer container, Problems problems, CodeWalk code) {
        Set<Class<?>> all = candidates(container, problems);
        Set<String> wanted = replicated.stream()
                .flatMap(Callers::supertypes)
                .map(Class::getName)
                .collect(Collectors.toCollection(HashSet::new));
        // The block of a key may call only services.
        wanted.add(CallOptions.class.getName());
        Map<Class<?>, Set<String>> open = new HashMap<>();
        for (Class<?> type : all) {
            if (!Modifier.isAbstract(type.getModifiers())
                    && replicated.stream().noneMatch(type::isAssignableFrom)
                    && replicated.stream()
                            .anyMatch(bean ->
                                    new ApplicationClasses(bean, code, false).contains(type) || injects(type, bean))) {
                open.put(type, references(type, code));
            }
        }
        for (Bean<?> bean : container.getBeans(Object.class, Any.Literal.INSTANCE)) {
            products(bean, open.getOrDefault(bean.getBeanClass(), Set.of()))
                    .filter(type -> replicated.stream().noneMatch(type::isAssignableFrom))
                    .forEach(type -> open.put(type, references(type, code)));
        }

        List<Class<?>> callers = new ArrayList<>();
        List<Class<?>> next;
        do {
            next = open.entrySet().stream()
                    .filter(entry -> !Collections.disjoint(wanted, entry.getValue()))
                    .<Class<?>>map(Map.Entry::getKey)
                    .toList();
            next.forEach(open::remove);
            next.stream().flatMap(Callers::supertypes).map(Class::getName).forEach(wanted::add);
        } while (callers.addAll(next));
        callers.sort(Comparator.comparing(Class::getName));
        return callers;
    }

    /** Returns the classes of all beans, and the other classes that the container injects. */
    public static Set<Class<?>> candidates(BeanContainer container, Problems problems) {
        Set<Class<?>> all = new LinkedHashSet<>();
        for (Bean<?> bean : container.getBeans(Object.class, Any.Literal.INSTANCE)) {
            Optional.ofNullable(bean.getBeanClass()).ifPresent(all::add);
        }
        all.addAll(problems.places().classes());
        return all;
    }

    /** Returns whether a class is a test, which may change a copy or call a schedule on purpose. */
    public static boolean isTest(Class<?> type) {
        return ClassMembers.methods(type).stream()
                .anyMatch(method -> ApplicationClasses.hasAnnotation(method, "org\\.(junit|testng)\\..*"));
    }

    /** Returns whether a class keeps a copy of replicated data up to date, which it must reload at missed events. */
    static boolean followsEvents(Class<?> type) {
        return ClassMembers.methods(type).stream()
                .flatMap(method -> Roles.event(method).stream())
                .anyMatch(event -> event.getType() == EventsMissed.class);
    }

    /** Returns the classes that a producer may instantiate, among those that its class names. */
    private static Stream<Class<?>> products(Bean<?> bean, Set<String> named) {
        List<Class<?>> types =
                bean.getTypes().stream().<Class<?>>map(TypeVariables::erasure).toList();
        return named.stream()
                .filter(name -> !types.contains(bean.getBeanClass()) && !CodeWalk.isForeign(name))
                .<Class<?>>flatMap(name -> Classes.load(name, bean.getBeanClass()).stream())
                .filter(type -> !Modifier.isAbstract(type.getModifiers())
                        && Classes.sameApplication(type, bean.getBeanClass())
                        && types.stream().allMatch(each -> each.isAssignableFrom(type)));
    }

    private static boolean injects(Class<?> type, Class<?> bean) {
        return ClassMembers.declared(type::getDeclaredFields).stream()
                .anyMatch(field -> field.getType().isAssignableFrom(bean)
                        && !CodeWalk.isForeign(field.getType().getName()));
    }

    static Set<String> references(Class<?> type, CodeWalk code) {
        Set<String> names = new HashSet<>();
        for (Class<?> each : supertypes(type).toList()) {
            try {
                names.addAll(code.file(each).references());
            } catch (IOException generated) {
                // A class that a container has generated has no code of the application.
                return Set.of();
            }
        }
        return Collections.unmodifiableSet(names);
    }

    private static Stream<Class<?>> supertypes(Class<?> type) {
        return CopyObjects.supertypes(type).stream().filter(each -> !CodeWalk.isForeign(each.getName()));
    }
}
