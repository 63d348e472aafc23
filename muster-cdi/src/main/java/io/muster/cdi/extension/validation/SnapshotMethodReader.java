package io.muster.cdi.extension.validation;

import io.muster.cdi.Read;
import io.muster.cdi.Restore;
import io.muster.cdi.Snapshot;
import io.muster.cdi.extension.model.BeanMethod.Invoker;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.ReplicatedBean.Signature;
import io.muster.cdi.extension.model.SnapshotMethods;
import io.muster.codes.DeploymentErrors;
import io.muster.spi.SnapshotIn;
import io.muster.spi.SnapshotOut;
import java.lang.annotation.Annotation;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds and checks the {@link Snapshot} and {@link Restore} methods of a bean class. Reports problem 1111. */
final class SnapshotMethodReader {
    private SnapshotMethodReader() {}

    /** Returns the snapshot methods of a class, or null if it has none or they are invalid. */
    static @Nullable SnapshotMethods read(Class<?> type, MethodTable table, Problems problems) {
        List<Method> saves = annotated(type, table, Snapshot.class);
        List<Method> loads = annotated(type, table, Restore.class);
        if (saves.isEmpty() != loads.isEmpty()) {
            problems.error(
                    DeploymentErrors.SNAPSHOT_METHODS,
                    table.where(saves.isEmpty() ? loads.get(0) : saves.get(0)),
                    saves.isEmpty()
                            ? "is a @Restore, but no method is a @Snapshot. Add one that saves what this method reads"
                            : "is a @Snapshot, but no method is a @Restore. Add one that reads what this method saves");
            return null;
        }
        Invoker save = invoker(saves, table, Snapshot.class, SnapshotOut.class, problems);
        Invoker load = invoker(loads, table, Restore.class, SnapshotIn.class, problems);
        return save == null || load == null ? null : new SnapshotMethods(save, load);
    }

    /** Returns the methods with an annotation, without overridden ones. */
    static List<Method> annotated(Class<?> type, MethodTable table, Class<? extends Annotation> annotation) {
        List<Method> found = new ArrayList<>();
        Set<Signature> overridden = new HashSet<>();
        for (Class<?> at = type; at != null && at != Object.class; at = at.getSuperclass()) {
            for (Method method : at.getDeclaredMethods()) {
                boolean hidden = !Modifier.isPrivate(method.getModifiers()) && !overridden.add(Signature.of(method));
                if (!hidden && !method.isSynthetic() && table.annotation(method, annotation) != null) {
                    found.add(method);
                }
            }
        }
        return found;
    }

    private static @Nullable Invoker invoker(
            List<Method> methods,
            MethodTable table,
            Class<? extends Annotation> annotation,
            Class<?> parameter,
            Problems problems) {
        if (methods.isEmpty()) {
            return null;
        }
        Method method = methods.get(0);
        String name = "is a @" + annotation.getSimpleName();
        String wrong = null;
        if (methods.size() > 1) {
            wrong = ", and so is " + table.where(methods.get(1)) + ". Annotate only one, and let it call the other";
        } else if (method.getParameterCount() != 1
                || method.getParameterTypes()[0] != parameter
                || method.getReturnType() != void.class
                || Modifier.isStatic(method.getModifiers())) {
            wrong = " with the wrong signature. Declare void " + method.getName() + "(" + parameter.getSimpleName()
                    + ")";
        } else if (Modifier.isPublic(method.getModifiers())
                || table.isWrite(method)
                || table.annotation(method, Read.class) != null) {
            wrong = " that callers can reach, but only Muster may call it. Make it non-public, without "
                    + table.writeAnnotation(method) + " or @Read";
        }
        if (wrong == null) {
            try {
                return Invoker.of(method);
            } catch (IllegalAccessException | InaccessibleObjectException e) {
                wrong = " closed to reflection. Open its package to io.muster.cdi";
            }
        }
        problems.error(DeploymentErrors.SNAPSHOT_METHODS, table.where(method), name + wrong);
        return null;
    }
}
