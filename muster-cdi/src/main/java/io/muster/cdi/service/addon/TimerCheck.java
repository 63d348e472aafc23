package io.muster.cdi.service.addon;

import io.muster.bytecode.Classes;
import io.muster.cdi.extension.model.ClassMembers;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.Roles;
import io.muster.cdi.extension.model.Severity;
import io.muster.cdi.extension.model.Stereotypes;
import io.muster.cdi.extension.model.WriteAnnotations;
import io.muster.cdi.extension.validation.flow.CallTable;
import io.muster.cdi.extension.validation.flow.CodeWalk;
import io.muster.cdi.extension.validation.flow.DataFlow;
import io.muster.cdi.extension.validation.flow.Heap.HeapObject;
import io.muster.cdi.extension.validation.flow.InjectedBeans;
import io.muster.cdi.extension.validation.flow.InjectedValues;
import io.muster.cdi.extension.validation.flow.LocalFields;
import io.muster.cdi.extension.validation.flow.ReceiverWalk;
import io.muster.codec.type.TypeVariables;
import io.muster.codes.DeploymentWarnings;
import jakarta.enterprise.event.Event;
import jakarta.enterprise.inject.spi.BeanContainer;
import java.io.IOException;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Reports the methods with Quarkus's {@code @Scheduled}, which run on every node (problem 1615). Only a timer that
 * reaches a write or starts work stops the deployment, because any other may be meant for its own node.
 */
final class TimerCheck {
    private final List<Class<?>> beans;
    private final InjectedValues values;
    private final CodeWalk code = new CodeWalk();

    /** What the timer does that every node would repeat. */
    private final TreeSet<String> actions = new TreeSet<>();

    /** The declared types of the events whose observers have not been visited. */
    private final Deque<Class<?>> fired = new ArrayDeque<>();

    private final Set<Class<?>> senders = new HashSet<>();

    private TimerCheck(List<Class<?>> beans, BeanContainer container) {
        this.beans = beans;
        this.values = new InjectedValues(container, true);
    }

    static void check(Collection<Class<?>> beans, List<Class<?>> all, BeanContainer container, Problems problems) {
        for (Class<?> bean : beans) {
            for (Method timer : ClassMembers.methods(bean)) {
                if (Stream.of(timer.getAnnotations())
                        .anyMatch(each -> ClassMembers.isQuarkusSchedule(
                                each.annotationType().getName()))) {
                    TimerCheck check = new TimerCheck(all, container);
                    check.walk(bean, timer, new InjectedBeans(container, beans));
                    check.report(bean, timer, problems);
                }
            }
        }
    }

    private void walk(Class<?> bean, Method timer, InjectedBeans injected) {
        ReceiverWalk walk = new ReceiverWalk(injected::of, (_, _, calls) -> calls.forEach(this::inspect), this::follow);
        visit(walk, bean, timer);
        for (Class<?> event = fired.poll(); event != null; event = fired.poll()) {
            for (Class<?> observer : beans) {
                for (Method method : ClassMembers.methods(observer)) {
                    if (observes(method, event) && enters(observer, method)) {
                        visit(walk, observer, method);
                    }
                }
            }
        }
    }

    /** Visits what a method reaches. The walk knows only declared types, so the data flow follows the collections. */
    private void visit(ReceiverWalk walk, Class<?> bean, Method method) {
        walk.from(bean, method);
        DataFlow flow = new LocalFields(bean, code, values, (_, _) -> true).flowAtAnyTime(bean, method);
        try {
            flow.analyze(method, bean, new HeapObject.Shared(bean, true));
        } catch (IOException | RuntimeException | LinkageError e) {
            // The changes that were found so far count, and the timer is reported in any case.
        }
        flow.trace().serviceChanges().forEach(change -> actions.add(change.operation()));
    }

    /** Returns whether a method may get an event, whose class can be a subclass of its declared type. */
    private static boolean observes(Method method, Class<?> event) {
        return Roles.event(method)
                .filter(observed ->
                        observed.getType().isAssignableFrom(event) || event.isAssignableFrom(observed.getType()))
                .isPresent();
    }

    private void inspect(ReceiverWalk.Call call) {
        Class<?> caller = call.in().getDeclaringClass();
        if (CallTable.changesService(call.use(), caller)) {
            actions.add(call.owner().getSimpleName() + "." + call.use().name());
        } else if (call.owner() == Event.class && senders.add(caller)) {
            ClassMembers.fields(caller).forEach(field -> {
                if (field.getType() == Event.class && field.getGenericType() instanceof ParameterizedType event) {
                    fired.add(TypeVariables.erasure(event.getActualTypeArguments()[0]));
                }
            });
        }
    }

    private boolean follow(ReceiverWalk.Call call, Class<?> receiver, Executable target) {
        return enters(receiver, target);
    }

    /** Records a write, and returns whether to visit any other method. */
    private boolean enters(Class<?> receiver, Executable target) {
        if (WriteAnnotations.isWrite(target) && Stereotypes.isReplicated(receiver)) {
            actions.add("the write " + receiver.getSimpleName() + "." + target.getName());
            return false;
        }
        return !Classes.isOfMuster(receiver);
    }

    private void report(Class<?> bean, Method timer, Problems problems) {
        problems.places().add(bean);
        problems.report(
                actions.isEmpty() ? Severity.ADVICE : Severity.WARNING,
                DeploymentWarnings.QUARKUS_SCHEDULED,
                bean.getSimpleName() + "." + timer.getName(),
                "has Quarkus's @Scheduled, so it runs on every node"
                        + (actions.isEmpty() ? "" : ", and each node calls " + actions.first())
                        + ". To run it on one, use @ClusterScheduled. A timer that serves its own node can stay");
    }
}
