package io.muster.cdi.extension.validation.checks;

import io.muster.bytecode.ClassFile;
import io.muster.bytecode.Classes;
import io.muster.cdi.ClusterScheduled;
import io.muster.cdi.extension.model.ClassMembers;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.Severity;
import io.muster.cdi.extension.model.Stereotypes;
import io.muster.cdi.extension.model.WriteAnnotations;
import io.muster.cdi.extension.validation.flow.CallChain;
import io.muster.cdi.extension.validation.flow.CodeWalk;
import io.muster.cdi.extension.validation.flow.DataFlow;
import io.muster.cdi.extension.validation.flow.FieldModel;
import io.muster.cdi.extension.validation.flow.Heap.HeapObject;
import io.muster.cdi.extension.validation.flow.InjectedValues;
import io.muster.cdi.extension.validation.flow.LocalFields;
import io.muster.codes.DeploymentErrors;
import jakarta.enterprise.inject.spi.BeanContainer;
import java.io.IOException;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Refuses a {@link ClusterScheduled} method that reads a collection which only other code fills in an ordinary bean
 * (problem 1620). The schedule runs on one node, and would miss what the other nodes hold.
 */
public final class ScheduleMemoryCheck {
    private final List<Class<?>> all;
    private final InjectedValues values;
    private final CodeWalk code = new CodeWalk();
    private final Map<Class<?>, LocalFields> fields = new HashMap<>();
    private final Map<Field, Optional<String>> fillers = new HashMap<>();

    private ScheduleMemoryCheck(List<Class<?>> all, BeanContainer container) {
        this.all = all;
        this.values = new InjectedValues(container, true);
    }

    /**
     * Checks the schedules of some beans. A single node without replicated beans only logs its findings.
     *
     * @param all every class that the container manages
     */
    public static void check(
            Collection<Class<?>> beans,
            List<Class<?>> all,
            boolean hasPeers,
            BeanContainer container,
            Problems problems) {
        Severity severity =
                hasPeers || beans.stream().anyMatch(Stereotypes::isReplicated) ? Severity.HAZARD : Severity.ADVICE;
        ScheduleMemoryCheck check = new ScheduleMemoryCheck(all, container);
        for (Class<?> bean : beans) {
            ClassMembers.methods(bean).stream()
                    // Problem 1128 covers a write.
                    .filter(each -> each.isAnnotationPresent(ClusterScheduled.class) && !WriteAnnotations.isWrite(each))
                    .forEach(schedule -> check.check(bean, schedule, severity, problems));
        }
    }

    private void check(Class<?> bean, Method schedule, Severity severity, Problems problems) {
        DataFlow flow = analyze(bean, schedule);
        for (CallChain.Site site :
                flow.sites().using(use -> !use.descriptor().startsWith("(")).toList()) {
            Optional<Field> read = Optional.ofNullable(flow.sites().use(site))
                    .flatMap(use -> Classes.load(use.owner(), bean).flatMap(at -> ClassMembers.field(at, use.name())))
                    .filter(field -> isMemory(field) && !fills(flow, field) && !code.isReviewed(field));
            read.flatMap(field -> fillers.computeIfAbsent(field, this::filler)).ifPresent(filler -> {
                String name = FieldModel.name(read.orElseThrow());
                problems.places().add(bean);
                problems.report(
                        severity,
                        DeploymentErrors.SCHEDULE_READS_NODE,
                        bean.getSimpleName() + "." + schedule.getName(),
                        "runs on one node and reads " + name + ", which " + filler + " fills on each node, so it"
                                + " misses the data of the other nodes. Keep that data in a replicated bean: make "
                                + filler + " and the other methods that change it @Replicated. If it stands for the"
                                + " connections of a node, store an expiry with it, which that node renews",
                        flow.sites().place(site.path().getFirst()),
                        "a schedule reads " + name);
            });
        }
    }

    private boolean isMemory(Field field) {
        Class<?> owner = field.getDeclaringClass();
        return (Collection.class.isAssignableFrom(field.getType()) || Map.class.isAssignableFrom(field.getType()))
                && all.stream().anyMatch(bean -> owner.isAssignableFrom(bean) && !Stereotypes.isReplicated(bean))
                && !Callers.followsEvents(owner);
    }

    /** Returns a method that adds to a collection after the initialization, preferably one of its own class. */
    private Optional<String> filler(Field field) {
        String owner = field.getDeclaringClass().getName();
        List<Class<?>> users = Stream.concat(
                        all.stream().filter(field.getDeclaringClass()::isAssignableFrom),
                        all.stream()
                                .filter(bean -> ClassFile.find(bean).stream()
                                        .anyMatch(file -> file.references().contains(owner))))
                .distinct()
                .filter(bean -> !Callers.isTest(bean))
                .toList();

        Set<Executable> initialization = new HashSet<>();
        for (Class<?> user : users) {
            Stream.concat(
                            LocalFields.initializers(user).stream(),
                            LocalFields.methods(user).stream()
                                    .filter(each -> CallerRoleCheck.observesStart(user, each)))
                    .flatMap(start -> analyze(user, start).sites().chains().stream())
                    .forEach(chain -> Optional.ofNullable(chain.executable()).ifPresent(initialization::add));
        }
        return users.stream()
                .flatMap(user -> LocalFields.methods(user).stream()
                        .filter(each -> !initialization.contains(each) && !Modifier.isPrivate(each.getModifiers()))
                        .filter(each -> fills(analyze(user, each), field))
                        .map(each -> user.getSimpleName() + "." + each.getName()))
                .findFirst();
    }

    private static boolean fills(DataFlow flow, Field field) {
        return flow.trace()
                        .serviceChanges()
                        .noneMatch(change -> change.target().objects().contains(new HeapObject.Held(field)))
                && !Collections.disjoint(
                        flow.fields().edits().getOrDefault(field, Set.of()),
                        Set.of(FieldModel.Edit.ADD, FieldModel.Edit.FILL));
    }

    private DataFlow analyze(Class<?> bean, Executable method) {
        DataFlow flow = fields.computeIfAbsent(bean, _ -> new LocalFields(bean, code, values, (_, _) -> true))
                .flow(DataFlow.Role.OUTSIDE);
        try {
            flow.analyze(method, bean, new HeapObject.Shared(bean, true));
        } catch (IOException | RuntimeException | LinkageError e) {
            // The accesses that were found so far count.
        }
        return flow;
    }
}
