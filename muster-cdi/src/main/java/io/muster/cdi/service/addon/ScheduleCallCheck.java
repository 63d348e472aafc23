package io.muster.cdi.service.addon;

import io.muster.bytecode.ClassFile;
import io.muster.bytecode.Classes;
import io.muster.cdi.ClusterScheduled;
import io.muster.cdi.extension.model.ClassMembers;
import io.muster.cdi.extension.model.Overrides;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.Stereotypes;
import io.muster.cdi.extension.model.WriteAnnotations;
import io.muster.cdi.extension.validation.checks.Callers;
import io.muster.codes.DeploymentWarnings;
import java.io.IOException;
import java.lang.reflect.Method;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Warns of code that calls a {@link ClusterScheduled} method, because such a call bypasses the schedule's lock. */
final class ScheduleCallCheck {
    private static final int CLASSES_MAX = 10_000;

    private final List<Scheduled> scheduled;
    private final Problems problems;

    /** A scheduled method, with the names and descriptors under which it can be called. */
    private record Scheduled(Class<?> bean, Method method, Set<String> signatures) {
        static Stream<Scheduled> of(Class<?> bean) {
            Overrides overrides = new Overrides(bean);
            return overrides.declared().stream()
                    .filter(method -> method.isAnnotationPresent(ClusterScheduled.class)
                            // Writes cannot overlap.
                            && !(WriteAnnotations.isWrite(method) && Stereotypes.isReplicated(bean))
                            && overrides.implementation(method).equals(method))
                    .map(method -> new Scheduled(
                            bean,
                            method,
                            overrides.declared().stream()
                                    .filter(each ->
                                            overrides.implementation(each).equals(method))
                                    .map(Classes::signature)
                                    .collect(Collectors.toSet())));
        }

        boolean isCalledBy(Class<?> type, String caller, ClassFile.Use use) {
            if (!signatures.contains(use.method())) {
                return false;
            }
            // A bridge method, or an override that calls its parent, is a part of the run.
            boolean ownRun =
                    signatures.contains(caller) && (type.isAssignableFrom(bean) || bean.isAssignableFrom(type));
            // A call of an interface such as Runnable says nothing about its receiver.
            return !ownRun
                    && Classes.load(use.owner(), type)
                            .filter(owner -> owner.isAssignableFrom(bean) && !Classes.isOfJdk(owner))
                            .isPresent();
        }

        String warning() {
            String where = bean.getSimpleName() + "." + method.getName();
            String name = method.getAnnotation(ClusterScheduled.class).name();
            return "calls the scheduled method " + where + " directly, so it can overlap a run on any node. Inject"
                    + " ClusterSchedules, and call trigger(\"" + (name.isEmpty() ? where : name) + "\")";
        }
    }

    private ScheduleCallCheck(List<Scheduled> scheduled, Problems problems) {
        this.scheduled = scheduled;
        this.problems = problems;
    }

    /** Checks the beans, the other injected classes, and the application's classes that their code uses. */
    static void check(Collection<Class<?>> beans, List<Class<?>> all, Problems problems) {
        List<Scheduled> scheduled = beans.stream()
                .filter(bean -> Overrides.mentions(bean, ClusterScheduled.class))
                .flatMap(Scheduled::of)
                .toList();
        if (!scheduled.isEmpty()) {
            new ScheduleCallCheck(scheduled, problems).walk(all);
        }
    }

    private void walk(List<Class<?>> roots) {
        Set<Class<?>> seen = new HashSet<>();
        Deque<Class<?>> open = new ArrayDeque<>(roots);
        while (!open.isEmpty() && seen.size() < CLASSES_MAX) {
            Class<?> type = open.remove();
            if (seen.add(type) && isOfApplication(type)) {
                open.addAll(List.of(type.getInterfaces()));
                // A test may call the method to run it at a known time.
                ClassFile.find(type)
                        .filter(_ -> !Callers.isTest(type))
                        .ifPresent(file -> inspect(type, file)
                                .forEach(name -> Classes.load(name, type).ifPresent(open::add)));
            }
        }
    }

    private boolean isOfApplication(Class<?> type) {
        return !type.isArray()
                && !type.isSynthetic()
                && !Classes.isOfJdk(type)
                && !Classes.isOfMuster(type)
                && scheduled.stream()
                        .map(Scheduled::bean)
                        .anyMatch(bean -> Classes.sameApplication(type, bean)
                                || Classes.rootPackage(type.getPackageName())
                                        .equals(Classes.rootPackage(bean.getPackageName()))
                                || ClassMembers.declared(type::getDeclaredFields).stream()
                                        .anyMatch(field -> field.getType() == bean));
    }

    /** Reports the calls in a class, and returns the names of the classes that its code uses. */
    private Set<String> inspect(Class<?> type, ClassFile file) {
        Set<String> used = new TreeSet<>();
        for (String method : file.methods()) {
            for (ClassFile.Use use : uses(file, method)) {
                used.add(use.owner());
                scheduled.stream()
                        .filter(each -> each.isCalledBy(type, method, use))
                        .forEach(each -> report(type, method, each));
            }
        }
        return used;
    }

    private static List<ClassFile.Use> uses(ClassFile file, String method) {
        try {
            return file.uses(method);
        } catch (IOException unknownInstruction) {
            return List.of();
        }
    }

    private void report(Class<?> type, String method, Scheduled called) {
        Method enclosing = type.getEnclosingMethod();
        if (type.isAnonymousClass()) {
            report(type.getEnclosingClass(), enclosing == null ? "<init>" : enclosing.getName(), called);
        } else {
            problems.places().add(type);
            problems.warning(
                    DeploymentWarnings.SCHEDULE_CALLED,
                    type.getSimpleName() + "." + method.replaceAll("^lambda\\$|[$(].*", ""),
                    called.warning());
        }
    }
}
