package io.muster.cdi.extension.validation;

import io.muster.cdi.ApplyBatch;
import io.muster.cdi.Read;
import io.muster.cdi.Replicated;
import io.muster.cdi.Restore;
import io.muster.cdi.Snapshot;
import io.muster.cdi.Write;
import io.muster.cdi.extension.model.BatchHook;
import io.muster.cdi.extension.model.BeanMethod.Invoker;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.Severity;
import io.muster.codes.DeploymentErrors;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds and checks the {@link ApplyBatch} method of a bean class. Reports problems 1602 and 1603. */
final class BatchHookReader {
    private static final List<Class<?>> RANGE = List.of(long.class, long.class, long.class);

    private BatchHookReader() {}

    /** Returns the hook of a class, or null if it has no valid one. */
    static @Nullable BatchHook read(
            Class<?> type, MethodTable table, CodeCheck code, StateReader state, Problems problems) {
        List<Method> methods = SnapshotMethodReader.annotated(type, table, ApplyBatch.class);
        if (methods.isEmpty()) {
            return null;
        }
        Method method = methods.getFirst();
        String fault = methods.size() > 1
                ? ", and so is " + table.where(methods.get(1)) + ". Annotate only one, and let it call the other"
                : fault(method, table);
        if (fault == null) {
            checkChanges(method, table, code, state, problems);
            try {
                return new BatchHook(table.where(method), Invoker.of(method), method.getParameterCount() > 0);
            } catch (IllegalAccessException | InaccessibleObjectException e) {
                fault = " closed to reflection. Open its package to io.muster.cdi";
            }
        }
        problems.error(DeploymentErrors.APPLY_BATCH_SIGNATURE, table.where(method), "is an @ApplyBatch" + fault);
        return null;
    }

    private static @Nullable String fault(Method method, MethodTable table) {
        boolean parameters = method.getParameterCount() == 0 || RANGE.equals(List.of(method.getParameterTypes()));
        if (!parameters || method.getReturnType() != void.class || Modifier.isStatic(method.getModifiers())) {
            return " with the wrong signature. Declare void " + method.getName() + "() or void " + method.getName()
                    + "(long first, long last, long term)";
        }
        boolean otherRole = Stream.of(Write.class, Replicated.class, Read.class, Snapshot.class, Restore.class)
                .anyMatch(role -> table.annotation(method, role) != null);
        return otherRole || Modifier.isPublic(method.getModifiers())
                ? " that is public or has another role, but only Muster may call it. Make it non-public, without other"
                        + " annotations of Muster"
                : null;
    }

    private static void checkChanges(
            Method method, MethodTable table, CodeCheck code, StateReader state, Problems problems) {
        Set<String> changes = new LinkedHashSet<>(code.changes(method));
        changes.addAll(state.changes(method, table.where(method)));
        for (String change : changes) {
            problems.report(
                    Severity.HAZARD,
                    DeploymentErrors.APPLY_BATCH_WRITES,
                    table.where(method),
                    "is an @ApplyBatch and " + change
                            + ", but batches differ between replicas. Change only transient fields there");
        }
    }
}
