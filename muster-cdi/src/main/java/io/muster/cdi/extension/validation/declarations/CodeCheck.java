package io.muster.cdi.extension.validation.declarations;

import io.muster.ApplyContext;
import io.muster.bytecode.Classes;
import io.muster.cdi.extension.model.ClassMembers;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.Severity;
import io.muster.cdi.extension.model.Stages;
import io.muster.cdi.extension.model.Stereotypes;
import io.muster.cdi.extension.model.WriteAnnotations;
import io.muster.cdi.extension.validation.flow.CodeWalk;
import io.muster.cdi.extension.validation.flow.FieldModel;
import io.muster.codes.DeploymentErrors;
import io.muster.codes.DeploymentWarnings;
import java.lang.classfile.Opcode;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Inspects a bean's bytecode. It reports reads that assign a state field or call a write (problem 1105). It also finds
 * the unchecked exceptions that writes create, which the calling node must know to rebuild them.
 *
 * <p>The check runs at deployment because a call on {@code this} bypasses the interceptors and would silently change
 * one replica.
 *
 * @param replicated all replicated classes of the application
 */
public record CodeCheck(
        Class<?> javaClass,
        MethodTable table,
        CodeWalk walk,
        Set<Field> injected,
        Set<Class<?>> replicated,
        Problems problems) {
    /** Checks every read. */
    void reads() {
        for (Method read : table.reads().values()) {
            CodeWalk.Reach reach = untilWrites(read);
            for (String what : changes(reach)) {
                String where = table.where(read);
                problems.report(
                        Severity.ERROR,
                        DeploymentErrors.READ_WRITES,
                        where,
                        readWrites(table, read, what),
                        "",
                        cause(where));
            }
            if (!reach.complete()) {
                problems.warning(
                        DeploymentWarnings.NOT_ANALYZED,
                        table.where(read),
                        "could not be analyzed completely; the remaining code is not checked for state changes");
            }
        }
    }

    /** Returns the cause of all changes that one read makes, because one annotation fixes them. */
    public static String cause(String read) {
        return "changes of " + read;
    }

    /** Returns the text of problem 1105. */
    public static String readWrites(MethodTable table, Method read, String what) {
        return "is a read and " + what + ", which would change one replica only. " + table.makeWrite(read);
    }

    /** Describes the assignments to state fields and the calls of writes that a method can make. */
    Set<String> changes(Method method) {
        return changes(untilWrites(method));
    }

    private CodeWalk.Reach untilWrites(Method method) {
        return walk.from(method, javaClass, call -> writeOf(call) == null);
    }

    private Set<String> changes(CodeWalk.Reach reach) {
        Set<String> wrong = new LinkedHashSet<>();
        for (CodeWalk.Step step : reach.steps()) {
            String stored = storedField(step);
            if (stored != null) {
                wrong.add("stores to " + stored);
            }
            Method write = writeOf(step);
            if (write != null) {
                wrong.add("calls the " + table.writeAnnotation(write) + " "
                        + step.type().getSimpleName() + "." + write.getName());
            }
        }
        return wrong;
    }

    /** Warns, on a client, of the writes that publish events. */
    void publishedEvents() {
        for (Method write : writesCalling(ApplyContext.class, "publish")) {
            problems.warning(
                    DeploymentWarnings.MEMBER_FEATURE_ON_CLIENT,
                    table.where(write),
                    "publishes events, which only the observers on members get. On a client, observe EventsMissed"
                            + " and read the bean again");
        }
    }

    /** Returns the writes that can call a method of {@code type} whose name matches the pattern {@code methods}. */
    private List<Method> writesCalling(Class<?> type, String methods) {
        return table.writes().values().stream()
                .filter(write -> walk.from(write, javaClass, _ -> true).steps().stream()
                        .anyMatch(step -> step.use().isCall()
                                && step.type() == type
                                && step.use().name().matches(methods)))
                .toList();
    }

    /**
     * Returns the application's exception classes that each write and read instantiates. Checked exceptions are
     * included only if the method returns a stage.
     */
    Map<Method, List<Class<?>>> exceptions() {
        Map<Method, List<Class<?>>> thrown = new HashMap<>();
        List<Method> methods = new ArrayList<>(table.writes().values());
        methods.addAll(table.reads().values());
        for (Method method : methods) {
            Set<Class<?>> types = new LinkedHashSet<>();
            Class<?> unnamed = Stages.isAsync(method) ? Exception.class : RuntimeException.class;
            for (CodeWalk.Step step : walk.from(method, javaClass, _ -> true).steps()) {
                if (step.use().opcode() == Opcode.NEW && unnamed.isAssignableFrom(step.type())) {
                    types.add(step.type());
                }
            }
            thrown.put(method, new ArrayList<>(types));
        }
        return thrown;
    }

    /** Returns the name of the bean's state field that a step assigns, or null if it assigns none. */
    private @Nullable String storedField(CodeWalk.Step step) {
        if (step.use().opcode() != Opcode.PUTFIELD || !step.type().isAssignableFrom(javaClass)) {
            return null;
        }
        return ClassMembers.field(step.type(), step.use().name())
                .filter(field -> !Modifier.isTransient(field.getModifiers()) && !injected.contains(field))
                .map(FieldModel::name)
                .orElse(null);
    }

    /** The write that a call reaches; null if it reaches none. */
    private @Nullable Method writeOf(CodeWalk.Step step) {
        if (!step.use().isCall()) {
            return null;
        }
        if (step.type().isAssignableFrom(javaClass)) {
            return find(table.writes().values().stream(), step);
        }
        return find(
                receivers(step.type()).stream()
                        .flatMap(ClassMembers::hierarchy)
                        .flatMap(at -> Stream.of(at.getDeclaredMethods()))
                        .filter(WriteAnnotations::isWrite),
                step);
    }

    /**
     * Returns the replicated classes that a call on a declared type can reach. An injected field whose type is a
     * supertype of a bean also holds the replica instance. That case is checked only for beans with {@code @Replicated}
     * methods, so that other beans, which never had this check, still deploy.
     */
    private List<Class<?>> receivers(Class<?> declared) {
        if (Stereotypes.isReplicated(declared)) {
            return List.of(declared);
        }
        return replicated.stream()
                .filter(other -> table.hasReplicatedMethod() || WriteAnnotations.hasReplicatedMethod(other))
                .filter(other -> injected.stream()
                        .map(Field::getType)
                        .anyMatch(field -> declared.isAssignableFrom(field) && field.isAssignableFrom(other)))
                .toList();
    }

    private static @Nullable Method find(Stream<Method> writes, CodeWalk.Step step) {
        return writes.filter(write -> Classes.signature(write).equals(step.use().method()))
                .findFirst()
                .orElse(null);
    }
}
