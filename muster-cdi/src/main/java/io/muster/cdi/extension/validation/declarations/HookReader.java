package io.muster.cdi.extension.validation.declarations;

import io.muster.ApplyContext;
import io.muster.cdi.ApplyBatch;
import io.muster.cdi.Migrate;
import io.muster.cdi.Read;
import io.muster.cdi.Restore;
import io.muster.cdi.Snapshot;
import io.muster.cdi.extension.model.BatchHook;
import io.muster.cdi.extension.model.BeanMethod.Invoker;
import io.muster.cdi.extension.model.ClassMembers;
import io.muster.cdi.extension.model.Migration;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.ReplicatedBean.Signature;
import io.muster.cdi.extension.model.Severity;
import io.muster.cdi.extension.model.SnapshotMethods;
import io.muster.codes.DeploymentErrors;
import io.muster.codes.DeploymentWarnings;
import io.muster.spi.SnapshotIn;
import io.muster.spi.SnapshotOut;
import java.lang.annotation.Annotation;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds and checks the methods of a bean that only Muster calls. Reports problems 1111, 1602 to 1604 and 1606. */
public record HookReader(Class<?> type, MethodTable table, Problems problems) {
    private static final List<Class<?>> RANGE = List.of(long.class, long.class, long.class);

    /** Returns the methods with an annotation, without overridden ones. */
    public List<Method> annotated(Class<? extends Annotation> annotation) {
        Set<Signature> overridden = new HashSet<>();
        return ClassMembers.hierarchy(type)
                .flatMap(at -> Stream.of(at.getDeclaredMethods()))
                .filter(method -> Modifier.isPrivate(method.getModifiers()) || overridden.add(Signature.of(method)))
                .filter(method -> !method.isSynthetic() && table.annotation(method, annotation) != null)
                .toList();
    }

    /** Returns the snapshot methods, or null if there are none or they are invalid. */
    @Nullable
    SnapshotMethods snapshots() {
        List<Method> saves = annotated(Snapshot.class);
        List<Method> loads = annotated(Restore.class);
        if (saves.isEmpty() != loads.isEmpty()) {
            problems.error(
                    DeploymentErrors.SNAPSHOT_METHODS,
                    table.where(saves.isEmpty() ? loads.get(0) : saves.get(0)),
                    saves.isEmpty()
                            ? "is a @Restore, but no method is a @Snapshot. Add one that saves what this method reads"
                            : "is a @Snapshot, but no method is a @Restore. Add one that reads what this method saves");
        }
        if (saves.isEmpty() || loads.isEmpty()) {
            return null;
        }
        Invoker save = snapshot(saves, "is a @Snapshot", SnapshotOut.class);
        Invoker load = snapshot(loads, "is a @Restore", SnapshotIn.class);
        return save == null || load == null ? null : new SnapshotMethods(save, load);
    }

    private @Nullable Invoker snapshot(List<Method> methods, String role, Class<?> parameter) {
        Method method = methods.getFirst();
        String fault = fault(methods, List.of(List.of(parameter)), List.of(parameter.getSimpleName()));
        if (fault == null && (Modifier.isPublic(method.getModifiers()) || hasRole(method, List.of(Read.class)))) {
            fault = " that callers can reach, but only Muster may call it. Make it non-public, without "
                    + table.writeAnnotation(method) + " or @Read";
        }
        return invoker(method, DeploymentErrors.SNAPSHOT_METHODS, role, fault);
    }

    /** Returns the {@link ApplyBatch} method, or null if there is no valid one. A standby skips batches. */
    @Nullable
    BatchHook batchHook(CodeCheck code, StateReader state, boolean mayBeStandby) {
        List<Method> methods = annotated(ApplyBatch.class);
        if (methods.isEmpty()) {
            return null;
        }
        Method method = methods.getFirst();
        String where = table.where(method);
        String fault = fault(methods, List.of(List.of(), RANGE), List.of("", "long first, long last, long term"));
        if (methods.size() == 1 && hasRole(method, List.of(Read.class, Snapshot.class, Restore.class))) {
            fault = " that has another role. Move @ApplyBatch to a private method of its own";
        } else if (fault == null && Modifier.isPublic(method.getModifiers())) {
            fault = " that is public, but only Muster may call it. Make it non-public";
        }
        if (mayBeStandby
                && annotated(Snapshot.class).isEmpty()
                && annotated(Restore.class).isEmpty()) {
            problems.warning(
                    DeploymentWarnings.APPLY_BATCH_WITHOUT_RESTORE,
                    where,
                    "is an @ApplyBatch that misses the writes which other nodes apply during a rollout. Add"
                            + " @Snapshot void save(SnapshotOut out) and @Restore void load(SnapshotIn in)."
                            + " Rebuild your store in load, from the fields and from what save has written");
        }
        Invoker invoker = invoker(method, DeploymentErrors.APPLY_BATCH_SIGNATURE, "is an @ApplyBatch", fault);
        if (invoker == null) {
            return null;
        }
        List<String> changes = Stream.concat(code.changes(method).stream(), state.changes(method, where).stream())
                .toList();
        if (!changes.isEmpty()) {
            problems.report(
                    Severity.HAZARD,
                    DeploymentErrors.APPLY_BATCH_WRITES,
                    where,
                    "is an @ApplyBatch and " + String.join(" and ", changes) + ", but batches differ between replicas."
                            + " Make a field transient if only this method reads it. Move other changes into a write");
        }
        return new BatchHook(where, invoker, method.getParameterCount() > 0);
    }

    /** Returns the valid migrations in ascending order. {@code releases} is false if {@code muster.release} is off. */
    List<Migration> migrations(boolean releases) {
        TreeMap<Integer, Migration> found = new TreeMap<>();
        for (Method method : annotated(Migrate.class).stream()
                .sorted(Comparator.comparing(Method::toString))
                .toList()) {
            int number = Objects.requireNonNull(table.annotation(method, Migrate.class))
                    .value();
            String fault = migrationFault(method, number, found.get(number), releases);
            Invoker invoker = invoker(method, DeploymentErrors.MIGRATION, "is a @Migrate", fault);
            if (invoker != null) {
                found.put(number, new Migration(number, table.where(method), invoker, method.getParameterCount() > 0));
            }
        }
        return List.copyOf(found.values());
    }

    private @Nullable String migrationFault(Method method, int number, @Nullable Migration other, boolean releases) {
        String fault = fault(
                List.of(method), List.of(List.of(), List.of(ApplyContext.class)), List.of("", "ApplyContext context"));
        if (fault != null) {
            return fault;
        }
        if (hasRole(method, List.of(Read.class, Snapshot.class, Restore.class, ApplyBatch.class))) {
            return " that has another role, but only Muster may call it. Remove its other annotations of Muster";
        }
        if (number < 1) {
            return " with the number " + number + ". Number the migrations of a bean from 1";
        }
        if (other != null) {
            return " with the number of " + other.where() + ". Give the later migration a higher one";
        }
        return releases
                ? null
                : " that would never run, because muster.release is off. Deploy"
                        + " muster.release=auto first, without the migration";
    }

    /** Returns why some methods are not one void instance method with one of some parameter lists, or null. */
    private @Nullable String fault(List<Method> methods, List<List<Class<?>>> parameters, List<String> declarations) {
        Method method = methods.getFirst();
        if (methods.size() > 1) {
            return ", and so is " + table.where(methods.get(1))
                    + ". Annotate only one, make the other private, and call it from the first";
        }
        boolean fits = parameters.contains(List.of(method.getParameterTypes()))
                && method.getReturnType() == void.class
                && !Modifier.isStatic(method.getModifiers());
        String start = "void " + method.getName() + "(";
        return fits
                ? null
                : " with the wrong signature. Declare " + start + String.join(") or " + start, declarations) + ")";
    }

    private boolean hasRole(Method method, List<Class<? extends Annotation>> besideWrite) {
        return table.isWrite(method) || besideWrite.stream().anyMatch(role -> table.annotation(method, role) != null);
    }

    /** Returns the invoker of a method, or reports its fault and returns null. */
    private @Nullable Invoker invoker(Method method, String code, String role, @Nullable String fault) {
        try {
            if (fault == null) {
                return Invoker.of(method);
            }
            problems.error(code, table.where(method), role + fault);
        } catch (IllegalAccessException | InaccessibleObjectException e) {
            problems.error(
                    code, table.where(method), role + " closed to reflection. Open its package to io.muster.cdi");
        }
        return null;
    }
}
