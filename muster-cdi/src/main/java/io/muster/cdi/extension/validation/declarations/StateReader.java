package io.muster.cdi.extension.validation.declarations;

import io.muster.ObjectGraph;
import io.muster.StoredAsJson;
import io.muster.bytecode.Monitors;
import io.muster.cdi.extension.model.ClassMembers;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.Reviews;
import io.muster.cdi.extension.model.Roles;
import io.muster.cdi.extension.model.Severity;
import io.muster.cdi.extension.model.Stereotypes;
import io.muster.cdi.extension.validation.flow.CodeWalk;
import io.muster.cdi.extension.validation.flow.DataFlow;
import io.muster.cdi.extension.validation.flow.FieldModel;
import io.muster.cdi.extension.validation.flow.Heap.HeapObject;
import io.muster.cdi.extension.validation.flow.InjectedValues;
import io.muster.cdi.extension.validation.flow.LocalFields;
import io.muster.cdi.extension.validation.flow.Nondeterminism;
import io.muster.cdi.extension.validation.flow.Nondeterminism.Kind;
import io.muster.cdi.extension.validation.flow.Remedies;
import io.muster.cdi.extension.validation.flow.Value;
import io.muster.codec.Codecs;
import io.muster.codec.state.ObjectState;
import io.muster.codec.state.StateField;
import io.muster.codec.type.CodecProblem;
import io.muster.codec.type.TypeVariables;
import io.muster.codec.type.UnsupportedTypes;
import io.muster.codes.DeploymentErrors;
import io.muster.codes.DeploymentWarnings;
import jakarta.enterprise.inject.spi.AnnotatedField;
import jakarta.enterprise.inject.spi.AnnotatedType;
import jakarta.enterprise.inject.spi.BeanContainer;
import jakarta.inject.Inject;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the state fields of one class. Reports problems 1202, 1203, 1205 to 1209 and 1211. */
final class StateReader {
    /** The loggers, locks and timers, which hold no data. */
    private static final Set<String> TOOLS = Set.of(
            "java.util.Timer",
            "java.util.concurrent.ExecutorService",
            "java.util.concurrent.ScheduledExecutorService",
            "java.util.concurrent.ScheduledFuture",
            "java.util.concurrent.locks.Lock",
            "java.util.concurrent.locks.ReentrantLock",
            "java.util.concurrent.locks.ReadWriteLock",
            "java.util.concurrent.locks.ReentrantReadWriteLock",
            "java.lang.System$Logger",
            "java.util.logging.Logger",
            "org.slf4j.Logger",
            "org.jboss.logging.Logger",
            "org.apache.logging.log4j.Logger",
            "org.apache.log4j.Logger",
            "org.apache.commons.logging.Log");

    private final AnnotatedType<?> type;
    private final CodeWalk code;
    private final Problems problems;
    private final BeanContainer container;
    private final Codecs codecs;
    private final LocalFields local;
    private final Set<Field> injected = new HashSet<>();
    private final Set<Field> dependencies = new HashSet<>();

    StateReader(AnnotatedType<?> type, BeanContainer container, CodeWalk code, Codecs codecs, Problems problems) {
        this.type = type;
        this.container = container;
        this.code = code;
        this.codecs = codecs;
        this.problems = problems;
        this.local = localFields(code);
        for (AnnotatedField<?> field : type.getFields()) {
            if (field.isAnnotationPresent(Inject.class)
                    || isEnterpriseReference(field)
                    || Roles.isRequestContext(field.getJavaMember())) {
                injected.add(field.getJavaMember());
            }
        }
        for (Field field : LocalFields.fields(type.getJavaClass())) {
            if (isState(field) && isDependency(field)) {
                dependencies.add(field);
            }
        }
        injected.addAll(dependencies);
    }

    private LocalFields localFields(CodeWalk walk) {
        return new LocalFields(
                type.getJavaClass(), walk, new InjectedValues(container, false), (_, field) -> isState(field));
    }

    /** Returns whether a field is an {@code @EJB} of an enterprise bean, whose author is told to inject it. */
    private boolean isEnterpriseReference(AnnotatedField<?> field) {
        return type.getAnnotations().stream().anyMatch(ClassCheck::declaresEnterpriseBean)
                && field.getAnnotations().stream()
                        .anyMatch(each -> each.annotationType().getName().equals("jakarta.ejb.EJB"));
    }

    /** Returns the fields that hold an injected value, a logger, a lock or a timer. */
    Set<Field> injected() {
        return injected;
    }

    /** Describes the changes that a method can make to the contents of state fields. */
    List<String> changes(Method method, String where) {
        try {
            return local.flow(DataFlow.Role.READ).analyze(method).changes().entrySet().stream()
                    .map(change -> "changes the contents of " + change.getKey() + " by " + change.getValue())
                    .toList();
        } catch (IOException | RuntimeException | LinkageError e) {
            Remedies.reportUnchecked(problems, where, e);
            return List.of();
        }
    }

    /**
     * Returns whether a field holds a logger, a lock, a timer or an injected bean, and so is not state. An injected
     * object that can be encoded remains state, because existing snapshots contain it.
     */
    private boolean isDependency(Field field) {
        if (field.isAnnotationPresent(ObjectGraph.class) || field.isAnnotationPresent(StoredAsJson.class)) {
            return false;
        }
        if (TOOLS.contains(field.getType().getName())
                || (Modifier.isFinal(field.getModifiers()) && Monitors.isMonitor(field))) {
            return true;
        }
        // The analysis of the initializers is costly, and most stores have only plain containers.
        if ((Map.class.isAssignableFrom(field.getType()) || Collection.class.isAssignableFrom(field.getType()))
                && LocalFields.fields(type.getJavaClass()).stream().allMatch(each -> each.getAnnotations().length == 0)
                && LocalFields.initializers(type.getJavaClass()).stream()
                        .allMatch(each -> each.getParameterCount() == 0)) {
            return false;
        }
        Set<HeapObject> objects = local.initial(type.getJavaClass(), field)
                .without(HeapObject.Service.class)
                .objects();
        if (Modifier.isFinal(field.getModifiers())
                && (InstantSource.class.isAssignableFrom(field.getType())
                        || RandomGenerator.class.isAssignableFrom(field.getType()))
                && objects.size() == 1
                && FieldModel.isReplayable(new Value(objects, Set.of()))) {
            // The codec accepts only a direct assignment, not one through a parameter or a helper.
            return !ObjectState.find(codecs, type.getJavaClass(), field::equals, "")
                    .problems()
                    .isEmpty();
        }
        if (objects.isEmpty()
                || !objects.stream().allMatch(object -> object instanceof HeapObject.Shared bean && bean.managed())) {
            return false;
        }
        Type declared = new TypeVariables(type.getJavaClass()).resolve(field.getGenericType());
        return Stereotypes.isReplicated(field.getType())
                || Stream.of(field.getType().getAnnotations())
                        .anyMatch(annotation -> container.isNormalScope(annotation.annotationType()))
                // Without the types that only beans may use, which include the interface of any service.
                || !new Codecs().problems(declared, FieldModel.name(field)).isEmpty();
    }

    /** Returns the ids of the state fields that writes change. */
    private Set<String> changedBy(Collection<Method> writes) {
        Set<String> changed = new HashSet<>();
        for (Method write : writes) {
            DataFlow flow = local.flow(DataFlow.Role.OUTSIDE);
            try {
                flow.analyze(write);
                changed.addAll(flow.trace().changedState);
            } catch (IOException | RuntimeException | LinkageError unknown) {
                LocalFields.fields(type.getJavaClass()).forEach(field -> changed.add(FieldModel.name(field)));
            }
        }
        return changed;
    }

    ObjectState read(Collection<Method> writes) {
        ObjectState state = ObjectState.find(codecs, type.getJavaClass(), this::isState, "");
        Map<String, Field> fields = new HashMap<>();
        Set<String> twice = new HashSet<>();
        for (Field field : ClassMembers.fields(type.getJavaClass()).toList()) {
            if (!field.isSynthetic() && isState(field) && fields.put(FieldModel.name(field), field) != null) {
                twice.add(FieldModel.name(field));
            }
        }
        twice.forEach(id -> problems.error(
                DeploymentErrors.DUPLICATE_FIELD_ID,
                id,
                "identifies two state fields in classes with the same simple name. Rename the newer field"));
        Set<String> broken = new HashSet<>();
        Set<String> data = state.problems().isEmpty() ? Set.of() : changedBy(writes);
        for (CodecProblem problem : state.problems()) {
            broken.add(problem.path());
            if (!twice.contains(problem.path())) {
                String text = MethodReader.sentence(problem);
                // A transient field would lose what the writes put there.
                boolean holdsData = data.contains(problem.path().split(":", 2)[0]);
                problems.error(
                        problem.kind() == CodecProblem.Kind.NOT_ENCODABLE
                                ? DeploymentErrors.FIELD_NOT_ENCODABLE
                                : MethodReader.code(problem.kind()),
                        problem.path(),
                        holdsData ? text.split(UnsupportedTypes.OR_MAKE, 2)[0] : text);
            }
        }
        Set<String> known = state.fields().stream().map(StateField::id).collect(Collectors.toSet());
        Reviews.check(problems, (reviews, found) -> {
            LocalFields values = localFields(code.with(reviews));
            fields.forEach((id, field) -> {
                boolean sound = broken.stream().noneMatch(path -> path.equals(id) || path.startsWith(id + ":"));
                if (sound && !known.contains(id) && Modifier.isFinal(field.getModifiers())) {
                    checkConstant(id, field, values, found);
                }
            });
            return found;
        });
        state.fields().forEach(this::checkClocks);
        return state;
    }

    private void checkClocks(StateField field) {
        for (String record : field.expiringRecords(true)) {
            problems.report(
                    Severity.HAZARD,
                    DeploymentErrors.RECORD_EXPIRES,
                    field.id(),
                    "holds the record " + record + ", whose constructor rejects a time that the system clock has"
                            + " passed. No node could then load the state. Use Replayable.now() or"
                            + " Replayable.clock(), or move the check into the write");
        }
        for (String record : field.expiringRecords(false)) {
            problems.warning(
                    DeploymentWarnings.RECORD_READS_CLOCK,
                    field.id(),
                    "holds the record " + record + ", whose constructor checks the system clock. If it rejects a"
                            + " stored value later, no node can load the state. Use Replayable.now() or"
                            + " Replayable.clock(), or move the check into the write");
        }
    }

    private boolean isState(Field field) {
        int modifiers = field.getModifiers();
        return !Modifier.isStatic(modifiers) && !Modifier.isTransient(modifiers) && !injected.contains(field);
    }

    /**
     * Checks that a final field of an immutable type has the same value in every instance, because it is not part of
     * the state. It may hold configuration, which {@code LocalValueCheck} keeps out of writes.
     */
    private void checkConstant(String id, Field field, LocalFields values, Problems found) {
        try {
            if (code.file(field.getDeclaringClass()).constantFields().contains(field.getName())) {
                return;
            }
            Optional<Nondeterminism> input = values.initial(type.getJavaClass(), field).sources().stream()
                    .filter(source ->
                            source.kind() != Kind.SETTING && !source.kind().isImplicit())
                    .filter(source -> source.kind() != Kind.ENVIRONMENT && source.kind() != Kind.IMPLICIT_DEFAULTS)
                    .max(Comparator.comparing(source -> source.kind().alwaysDiffers()));
            if (input.isPresent() || !values.unread().isEmpty()) {
                found.report(
                        input.filter(source -> source.kind().alwaysDiffers()).isPresent()
                                ? Severity.HAZARD
                                : Severity.WARNING,
                        DeploymentErrors.NONDETERMINISTIC_CONSTANT,
                        id,
                        "is final and immutable, so it is not state, but each instance computes its own value"
                                + input.map(source -> " from " + source.what()).orElse("")
                                + ". Remove final to make it state, or add static if no write uses it");
            }
        } catch (IOException e) {
            found.warning(
                    DeploymentWarnings.NOT_ANALYZED, id, "cannot be checked for a constant value: " + e.getMessage());
        }
    }
}
