package io.muster.cdi.extension.validation.checks;

import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.Severity;
import io.muster.cdi.extension.validation.flow.DataFlow;
import io.muster.cdi.extension.validation.flow.FieldModel.Edit;
import io.muster.cdi.extension.validation.flow.Nondeterminism;
import io.muster.cdi.extension.validation.flow.Nondeterminism.Kind;
import io.muster.codes.DeploymentErrors;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Decides whether an unreplicated field that writes change certainly holds data, or may be only a cache. */
final class LocalData {
    private final Map<Field, Set<Edit>> byWrites = new HashMap<>();
    private final Set<Field> byReads = new HashSet<>();
    /** The fields that are changed by a write which changes no state, so that nothing else records that write. */
    private final Set<Field> onlyRecord = new HashSet<>();

    void addRead(Set<Field> changed) {
        byReads.addAll(changed);
    }

    void addWrite(DataFlow write) {
        write.fields().edits().forEach((field, edits) -> {
            byWrites.computeIfAbsent(field, _ -> EnumSet.noneOf(Edit.class)).addAll(edits);
            if (!write.changesState()) {
                onlyRecord.add(field);
            }
        });
    }

    /** Returns the static fields that hold the only record of a write. */
    Set<Field> staticRecords() {
        return onlyRecord.stream()
                .filter(field -> Modifier.isStatic(field.getModifiers()))
                .collect(Collectors.toSet());
    }

    /** Returns whether an input of a write is what earlier writes have left in a field. A restart loses that. */
    boolean forks(Nondeterminism source, DataFlow write) {
        Field field = source.field();
        if (source.kind() != Kind.LOCAL_STATE || field == null || (isTransient(field) && byReads.contains(field))) {
            return false;
        }
        Set<Edit> own = write.fields().edits().getOrDefault(field, Set.of());
        Set<Edit> all = byWrites.getOrDefault(field, Set.of());
        boolean renews = own.contains(Edit.CLEAR)
                || own.contains(Edit.ASSIGN)
                || (own.contains(Edit.FILL) && (isTransient(field) || !own.contains(Edit.ADD)));
        return !renews && (all.contains(Edit.ADD) || all.contains(Edit.ASSIGN));
    }

    /** Reports a result that comes from one of the given fields (problem 1129). */
    void reportResult(
            String where, DataFlow.Findings findings, Set<Field> fields, Severity certain, Problems problems) {
        for (Nondeterminism source : findings.reached().keySet()) {
            Field field = source.field();
            if (source.kind() == Kind.LOCAL_STATE && field != null && fields.contains(field)) {
                source.report(
                        problems,
                        isLost(field) ? certain : Severity.WARNING,
                        DeploymentErrors.DATA_OUTSIDE_STATE,
                        where,
                        "returns data from " + source.what()
                                + ", which a write changes. No snapshot contains it, so a restart"
                                + " loses it and replicas can differ. "
                                + source.fix().remedy());
            }
        }
    }

    private boolean isLost(Field field) {
        Set<Edit> edits = byWrites.getOrDefault(field, Set.of());
        boolean stores =
                !byReads.contains(field) && !Collections.disjoint(edits, Set.of(Edit.ADD, Edit.ASSIGN, Edit.FILL));
        return isTransient(field) ? stores && onlyRecord.contains(field) : stores || edits.contains(Edit.ADD);
    }

    private static boolean isTransient(Field field) {
        return Modifier.isTransient(field.getModifiers());
    }
}
