package io.muster.cdi.service;

import io.muster.Consistency;
import io.muster.Dropped;
import io.muster.MusterConfig;
import io.muster.Preset;
import io.muster.bytecode.ClassFile;
import io.muster.bytecode.Classes;
import io.muster.cdi.extension.model.ClassMembers;
import io.muster.cdi.extension.model.InjectionSite;
import io.muster.cdi.extension.model.TestRunners;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.service.internal.TypeNames;
import io.muster.service.internal.builds.BuildNames;
import io.muster.service.internal.builds.RenameCheck;
import io.muster.service.internal.builds.StoredName;
import io.muster.service.internal.builds.StoredName.Kind;
import io.muster.service.schedule.TaskStatus;
import io.muster.service.schedule.internal.TaskModule;
import io.muster.service.topic.internal.TopicModule;
import jakarta.inject.Named;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Parameter;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Collects the stored names of an application for the {@link RenameCheck}. */
final class DeclaredNames {
    private final Set<Class<?>> deployed = new LinkedHashSet<>();
    private final List<StoredName> names = new ArrayList<>();
    private final Map<Class<?>, Integer> shapes = new HashMap<>();

    /** The schedules that are off. The cluster may store nothing for them, so their absence does not make them new. */
    private final List<StoredName> unscheduled = new ArrayList<>();

    void addClasses(Collection<Class<?>> classes) {
        deployed.addAll(classes);
    }

    /** Adds the name of a class, which is {@code given} unless that is empty. */
    void add(Kind kind, Class<?> bean, String given) {
        add(kind, "", given.isEmpty() ? bean.getSimpleName() : given, given.isEmpty(), bean, bean.getSimpleName());
    }

    /** Adds the name of a method, which is {@code given} unless that is empty. */
    void add(Kind kind, Class<?> bean, Method method, String given) {
        String where = bean.getSimpleName() + "." + method.getName();
        add(kind, "", given.isEmpty() ? where : given, given.isEmpty(), bean, where);
    }

    /** Adds an injected collection or topic, and the classes of its values. */
    void add(Kind kind, String name, InjectionSite site) {
        Class<?> bean = site.element() instanceof Parameter parameter
                ? parameter.getDeclaringExecutable().getDeclaringClass()
                : ((Field) site.element()).getDeclaringClass();
        Named named = site.element().getAnnotation(Named.class);
        add(kind, "", name, named != null && named.value().isEmpty(), bean, site.where());
        addValues(name, site.type(), bean);
    }

    void add(Kind kind, String scope, String name, boolean derived, Class<?> bean, String where) {
        int shape = shapes.computeIfAbsent(bean, DeclaredNames::shape);
        names.add(new StoredName(kind, scope, name, derived, new StoredName.Source(bean.getName(), shape, where)));
    }

    /** Adds the application's classes in the type of a collection, topic or signal, which stores their names. */
    void addValues(String scope, Type type, Class<?> bean) {
        if (type instanceof ParameterizedType generic) {
            addValues(scope, generic.getRawType(), bean);
            Stream.of(generic.getActualTypeArguments()).forEach(argument -> addValues(scope, argument, bean));
        } else if (type instanceof Class<?> plain
                && !plain.isArray()
                && !Classes.isOfJdk(plain)
                && !Classes.isOfMuster(plain)) {
            add(Kind.VALUE_CLASS, scope, TypeNames.of(plain), true, bean, plain.getSimpleName());
        }
    }

    void markUnscheduled(String schedule) {
        unscheduled.add(StoredName.found(Kind.SCHEDULE, "", schedule));
    }

    /** Returns the check for one start, or empty for a node that runs no application or is discarded after a test. */
    Optional<RenameCheck> check(MusterConfig config) {
        if (config.membership().witness()
                || TestRunners.simulated()
                || (config.preset() == Preset.TESTING && config.storage().dataDirectory() == null)) {
            return Optional.empty();
        }
        List<String> dropped = deployed.stream()
                .flatMap(ClassMembers::hierarchy)
                .flatMap(type -> Stream.ofNullable(type.getAnnotation(Dropped.class)))
                .flatMap(annotation -> Stream.of(annotation.value()))
                .distinct()
                .sorted()
                .toList();
        return Optional.of(
                new RenameCheck(config, new BuildNames(List.copyOf(names), dropped, List.of()), this::isSwitchedOff));
    }

    /** Returns the names of the tasks that the cluster has stored. */
    List<StoredName> storedTasks(Services services, Consistency level) {
        List<StoredName> found = new ArrayList<>(unscheduled);
        if (services.runs(Service.LOCKS)) {
            for (TaskStatus task : services.unwrap(TaskModule.class).inventory().list(level)) {
                found.add(StoredName.found(
                        task.kind() == TaskStatus.Kind.SCHEDULE ? Kind.SCHEDULE : Kind.SINGLETON, "", task.name()));
            }
        }
        if (services.runs(Service.TOPICS)) {
            for (TaskStatus task : services.unwrap(TopicModule.class).consumers(level)) {
                names.stream()
                        .map(StoredName::scope)
                        .distinct()
                        .filter(topic -> task.name().startsWith(topic + "/"))
                        .forEach(topic -> found.add(StoredName.found(
                                Kind.CONSUMER, topic, task.name().substring(topic.length() + 1))));
            }
        }
        return found;
    }

    /** Returns whether a bean's class is unchanged but not deployed, as under another profile. */
    private boolean isSwitchedOff(StoredName.Source source) {
        return shapes.keySet().stream()
                .flatMap(user -> Classes.load(source.bean(), user).stream())
                .anyMatch(type -> !deployed.contains(type)
                        && !Modifier.isAbstract(type.getModifiers())
                        && shape(type) == source.shape());
    }

    /** Hashes the names of the members that a class has and uses, and its strings. Renaming a class changes none. */
    private static int shape(Class<?> type) {
        Set<String> words = new TreeSet<>();
        try {
            ClassFile file = ClassFile.of(type);
            words.addAll(file.strings());
            for (String method : file.methods()) {
                words.add(method.substring(0, method.indexOf('(')));
                file.uses(method).forEach(use -> words.add(use.name()));
            }
        } catch (IOException generated) {
            words.add(type.getName());
        }
        // A serializable lambda, such as a reference to a job, brings the name of its class or a hash of it.
        words.removeIf(word ->
                word.startsWith("lambda$") || word.contains(type.getName().replace('.', '/')));
        return words.toString().hashCode();
    }
}
