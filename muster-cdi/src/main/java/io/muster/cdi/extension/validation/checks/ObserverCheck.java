package io.muster.cdi.extension.validation.checks;

import io.muster.bytecode.ClassFile;
import io.muster.bytecode.Classes;
import io.muster.cdi.extension.model.ClassMembers;
import io.muster.cdi.extension.model.Injections;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.Roles;
import io.muster.cdi.extension.model.Severity;
import io.muster.cdi.extension.validation.flow.BeanEffects;
import io.muster.cdi.extension.validation.flow.CallChain;
import io.muster.cdi.extension.validation.flow.CallChain.Site;
import io.muster.cdi.extension.validation.flow.CallTable;
import io.muster.cdi.extension.validation.flow.CodeWalk;
import io.muster.cdi.extension.validation.flow.DataFlow;
import io.muster.cdi.extension.validation.flow.LocalFields;
import io.muster.cdi.extension.validation.flow.Remedies;
import io.muster.cdi.extension.validation.flow.Sites;
import io.muster.cdi.extension.validation.flow.Value;
import io.muster.codes.DeploymentErrors;
import io.muster.codes.DeploymentWarnings;
import jakarta.enterprise.inject.Any;
import jakarta.enterprise.inject.Default;
import jakarta.enterprise.inject.spi.BeanContainer;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Parameter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reports the observers of a write's event that write or start work (problem 1154). Every node fires such an event, and
 * so also each event that its observers fire.
 *
 * @param fields returns the fields as the code of a class that is not replicated sees them
 */
record ObserverCheck(
        BeanEffects effects,
        BeanContainer container,
        Function<Class<?>, LocalFields> fields,
        Severity certain,
        Problems problems) {
    private static final String JOB = "Move that to a @Job method of a bean that is not replicated, and call"
            + " jobs.enqueue(Bean::method, argument) in that write";

    /** An event that every node fires because of a write, with the classes that it may have. */
    private record Fired(BeanEffects.Effect write, List<Class<?>> types) {
        /** Returns whether an observer of a type may get this event, whose class may be only partly known. */
        boolean reaches(Class<?> observed) {
            return types.stream().anyMatch(observed::isAssignableFrom)
                    || (isOfApplication(observed) && types.stream().allMatch(type -> type.isAssignableFrom(observed)));
        }

        boolean isOfApplication(Class<?> type) {
            return !Classes.isOfMuster(type)
                    && !CodeWalk.isForeign(type.getName())
                    && write.flow().application().contains(type);
        }
    }

    /**
     * An observer method.
     *
     * @param routed its analysis if the bean is replicated, and otherwise null
     */
    private record Observer(Class<?> bean, Method method, BeanEffects.@Nullable Effect routed) {
        Parameter event() {
            return Roles.event(method).orElseThrow();
        }

        String where() {
            return routed == null
                    ? bean.getSimpleName() + "." + CallChain.id(method, method.getParameterCount())
                    : routed.where();
        }

        /** Returns whether it gets an event. The observers of all objects that libraries have do not count. */
        boolean gets(Fired fired) {
            Class<?> observed = event().getType();
            return fired.reaches(observed) && (observed != Object.class || fired.isOfApplication(bean));
        }
    }

    void run(Set<Class<?>> replicated) {
        Deque<Fired> open = new ArrayDeque<>();
        effects.all().forEach(write -> open.addAll(fired(write, write.flow().trace().published, write.method())));
        List<Observer> waiting = open.isEmpty() ? List.of() : observers(replicated);
        for (Fired fired = open.poll(); fired != null; fired = open.poll()) {
            for (Observer observer : List.copyOf(waiting)) {
                if (observer.gets(fired)) {
                    waiting.remove(observer);
                    open.addAll(fired(fired.write(), check(observer, fired.write()), observer.method()));
                }
            }
        }
    }

    private static List<Fired> fired(BeanEffects.Effect write, Set<Value> events, Method sender) {
        return events.stream()
                .map(event -> new Fired(
                        write, event.classes(sender.getDeclaringClass()).toList()))
                .toList();
    }

    /** Returns the observers that need no qualifier, because the event of a write has none. */
    private List<Observer> observers(Set<Class<?>> replicated) {
        List<Observer> all = new ArrayList<>();
        effects.all()
                .forEach(each -> all.add(new Observer(each.flow().application().bean(), each.method(), each)));
        Callers.candidates(container, problems).stream()
                .filter(type -> !Modifier.isAbstract(type.getModifiers())
                        && !Classes.isOfMuster(type)
                        && !CodeWalk.isForeign(type.getName())
                        && replicated.stream().noneMatch(type::isAssignableFrom))
                .sorted(Comparator.comparing(Class::getName))
                .forEach(type -> ClassMembers.methods(type).forEach(each -> all.add(new Observer(type, each, null))));
        all.removeIf(each -> Roles.event(each.method()).isEmpty()
                || Injections.qualifiers(container, List.of(each.event().getAnnotations()), "").stream()
                        .anyMatch(qualifier -> !(qualifier instanceof Any || qualifier instanceof Default)));
        return all;
    }

    /** Checks an observer, and returns the events that it fires. */
    private Set<Value> check(Observer observer, BeanEffects.Effect write) {
        BeanEffects.Effect routed = observer.routed();
        if (routed != null && routed.write()) {
            report(observer, write, "is a write", "Remove @Observes, and call it from that write", "");
            return Set.of();
        }
        problems.places().add(observer.bean());
        DataFlow flow = routed == null ? analyze(observer) : routed.flow();
        flow.trace().calls.stream()
                .filter(call -> call.effect().write() && !call.site().chain().reviewed())
                .forEach(call -> report(
                        observer,
                        write,
                        "calls the write " + call.effect().where(),
                        JOB,
                        flow.sites().place(call.site())));
        flow.sites()
                .using(use -> CallTable.changesService(use, observer.bean()))
                .filter(site -> !site.chain().reviewed())
                .forEach(site -> report(
                        observer,
                        write,
                        "calls " + callee(flow, site),
                        JOB,
                        flow.sites().place(site)));
        flow.trace()
                .serviceChanges()
                .filter(change -> !change.site().chain().reviewed())
                .forEach(change -> report(
                        observer,
                        write,
                        "calls " + change.operation() + " on a replicated collection",
                        JOB,
                        flow.sites().place(change.site())));
        return flow.trace().fired;
    }

    private DataFlow analyze(Observer observer) {
        DataFlow flow = fields.apply(observer.bean()).flowAtAnyTime(observer.bean(), observer.method());
        try {
            flow.analyzeCaller(observer.method(), observer.bean(), effects);
        } catch (IOException | RuntimeException | LinkageError e) {
            // The calls that were found so far are checked.
            if (!problems.has(DeploymentWarnings.NOT_ANALYZED, observer.where())) {
                problems.report(
                        Severity.ADVICE, DeploymentWarnings.NOT_ANALYZED, observer.where(), Remedies.unchecked(e));
            }
        }
        return flow;
    }

    private static String callee(DataFlow flow, Site site) {
        ClassFile.Use use =
                Objects.requireNonNull(Sites.target(flow.sites().around(site).get(site.index())));
        return use.owner().replaceAll(".*[/$]", "") + "." + use.name();
    }

    private void report(Observer observer, BeanEffects.Effect write, String action, String remedy, String place) {
        problems.report(
                certain,
                DeploymentErrors.OBSERVER_WRITES,
                observer.where(),
                action + " at an event of " + write.where() + ". Every node does that, and a node that starts without"
                        + " data does it again. " + remedy,
                place,
                DeploymentErrors.OBSERVER_WRITES + observer.where());
    }
}
