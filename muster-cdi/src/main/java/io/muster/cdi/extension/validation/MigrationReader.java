package io.muster.cdi.extension.validation;

import io.muster.ApplyContext;
import io.muster.cdi.ApplyBatch;
import io.muster.cdi.Migrate;
import io.muster.cdi.Read;
import io.muster.cdi.Restore;
import io.muster.cdi.Snapshot;
import io.muster.cdi.extension.model.BeanMethod.Invoker;
import io.muster.cdi.extension.model.Migration;
import io.muster.cdi.extension.model.Problems;
import io.muster.codes.DeploymentErrors;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds and checks the {@link Migrate} methods of a bean class. Reports problem 1604.
 *
 * @param releases false if {@code muster.release} is off
 */
record MigrationReader(MethodTable table, boolean releases, Problems problems) {

    /** Returns the valid migrations of a class in ascending order. */
    List<Migration> read(Class<?> type) {
        TreeMap<Integer, Migration> found = new TreeMap<>();
        for (Method method : SnapshotMethodReader.annotated(type, table, Migrate.class).stream()
                .sorted(Comparator.comparing(Method::toString))
                .toList()) {
            int number = Objects.requireNonNull(table.annotation(method, Migrate.class))
                    .value();
            String fault = fault(method, number, found.get(number));
            if (fault == null) {

                try {
                    found.put(
                            number,
                            new Migration(
                                    number, table.where(method), Invoker.of(method), method.getParameterCount() > 0));
                } catch (IllegalAccessException | InaccessibleObjectException e) {
                    fault = "that is closed to reflection. Open its package to io.muster.cdi";
                }
            }
            if (fault != null) {
                problems.error(DeploymentErrors.MIGRATION, table.where(method), "is a @Migrate " + fault);
            }
        }
        return List.copyOf(found.values());
    }

    private @Nullable String fault(Method method, int number, @Nullable Migration other) {
        boolean parameters = method.getParameterCount() == 0
                || List.of(method.getParameterTypes()).equals(List.of(ApplyContext.class));
        if (!parameters || method.getReturnType() != void.class || Modifier.isStatic(method.getModifiers())) {
            return "with the wrong signature. Declare void " + method.getName() + "() or void " + method.getName()
                    + "(ApplyContext context)";
        }
        if (table.isWrite(method)
                || Stream.of(Read.class, Snapshot.class, Restore.class, ApplyBatch.class)
                        .anyMatch(role -> table.annotation(method, role) != null)) {
            return "that has another role, but only Muster may call it. Remove its other annotations of Muster";
        }
        if (number < 1) {
            return "with the number " + number + ". Number the migrations of a bean from 1";
        }
        if (other != null) {
            return "with the number of " + other.where() + ". Give the later migration a higher one";
        }
        return releases
                ? null
                : "that would never run, because muster.release is off. Deploy"
                        + " muster.release=auto first, without the migration";
    }
}
