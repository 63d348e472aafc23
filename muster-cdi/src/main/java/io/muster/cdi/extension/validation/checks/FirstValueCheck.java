package io.muster.cdi.extension.validation.checks;

import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.ReplicatedBean;
import io.muster.cdi.extension.model.Severity;
import io.muster.cdi.extension.validation.flow.FieldModel;
import io.muster.cdi.extension.validation.flow.Heap.HeapObject;
import io.muster.cdi.extension.validation.flow.LocalFields;
import io.muster.cdi.extension.validation.flow.Nondeterminism;
import io.muster.cdi.extension.validation.flow.Nondeterminism.Kind;
import io.muster.cdi.extension.validation.flow.Value;
import io.muster.codes.DeploymentWarnings;
import java.lang.reflect.Field;
import java.util.Set;

/** Reports the inputs from which state fields get their first values (problem 1128). */
record FirstValueCheck(ReplicatedBean<?> bean, LocalFields local) {
    /** Reports the inputs that can differ. Without releases, each node creates its own first state. */
    void checkInputs(Problems found, Severity severity) {
        for (Field field : LocalFields.fields(bean.javaClass())) {
            if (!LocalValueCheck.isStored(bean, field)) {
                continue;
            }
            Value value = local.initial(bean.javaClass(), field);
            for (HeapObject object : value.objects()) {
                if (object instanceof HeapObject.Shared(Class<?> type, boolean managed) && managed) {
                    for (Field inner : LocalFields.fields(type)) {
                        value = value.dependingOn(local.initial(type, inner));
                    }
                }
            }
            value.sources().stream()
                    .filter(source -> !isExcused(source) && source.kind() != Kind.LOCAL_STATE)
                    .forEach(source -> source.report(
                            found,
                            source.kind().alwaysDiffers() ? severity : Severity.WARNING,
                            DeploymentWarnings.LOCAL_DEPENDENCY,
                            FieldModel.name(field),
                            "is state and gets its first value from " + source.what()
                                    + ", which can differ between replicas. Remove muster.release=off, so that"
                                    + " one node's first state enters the log"));
        }
    }

    private boolean isExcused(Nondeterminism source) {
        return source.kind() == Kind.POWER
                || source.kind() == Kind.THREADS
                || source.kind() == Kind.HASHED
                || source.kind() == Kind.UNORDERED
                || ((source.kind() == Kind.IO || source.kind() == Kind.FILES || source.kind() == Kind.UNKNOWN)
                        && bean.own() != null);
    }

    /**
     * Reports a setting that is read into a state field which keeps it for ever.
     *
     * @param changed the ids of the fields that any method changes
     */
    void checkSettings(Set<String> changed, Problems problems) {
        for (Field field : LocalFields.fields(bean.javaClass())) {
            String id = FieldModel.name(field);
            if (bean.state().fields().stream().noneMatch(stored -> stored.id().equals(id))
                    || changed.contains(id)
                    || problems.has(DeploymentWarnings.LOCAL_DEPENDENCY, id)) {
                continue;
            }
            local.initial(bean.javaClass(), field).sources().stream()
                    .filter(source -> source.kind() == Kind.SETTING || source.kind() == Kind.ENVIRONMENT)
                    .findFirst()
                    .ifPresent(source -> problems.report(
                            Severity.WARNING,
                            DeploymentWarnings.LOCAL_DEPENDENCY,
                            id,
                            "is state that gets its value from " + source.what() + ", and no write changes it. It keeps"
                                    + " the cluster's first value for ever, even if the setting changes. Annotate the"
                                    + " field with @Inject @ConfigProperty(name = ..) in place"
                                    + " of its assignment, so that it is not state",
                            source.fix().place(),
                            "setting in " + id));
        }
    }
}
