package io.muster.cdi.extension.validation;

import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.Severity;
import io.muster.cdi.extension.validation.Heap.HeapObject;
import io.muster.codes.DeploymentWarnings;
import jakarta.enterprise.context.NormalScope;
import jakarta.inject.Singleton;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Reports a bean that becomes a part of the state or of a write's argument, which hold only data (problem 1137). */
record StoredBeanCheck(DataFlow flow, String where, Severity certain, Problems problems) {
    /**
     * Checks the stores into some objects.
     *
     * @param restores whether a {@code @Restore} method may fill transient fields again
     */
    void run(Predicate<Value> isStored, boolean restores) {
        for (Trace.Store store : flow.trace().storedBeans) {
            boolean lost = store.slot().startsWith(Heap.TRANSIENT);
            if (store.site().chain().reviewed() || (lost && restores) || !isStored.test(store.target())) {
                continue;
            }
            for (HeapObject object : store.value().objects()) {
                Class<?> bean = object instanceof HeapObject.Bean replicated
                        ? replicated.type()
                        : object instanceof HeapObject.Shared shared && shared.managed() ? shared.type() : Object.class;
                boolean proxy = object instanceof HeapObject.Shared && isProxied(bean);
                if (proxy || object instanceof HeapObject.Bean || bean.isAnnotationPresent(Singleton.class)) {
                    // The application's own serializer may know what to do with a proxy.
                    boolean fails = proxy
                            && !lost
                            && !flow.isCaller()
                            && store.value().objects().size() == 1
                            && hasOwnCodecs();
                    problems.report(
                            fails ? certain : Severity.WARNING_2,
                            DeploymentWarnings.VALUE_NOT_STORABLE,
                            where,
                            "keeps the bean " + bean.getSimpleName() + " in "
                                    + (store.declared() == null ? "a collection" : store.slot())
                                    + " of the stored data, which no snapshot or copy can bring back. Keep only data"
                                    + " there, and pass the bean to the methods that need it" + Remedies.ACCEPT,
                            flow.sites().place(store.site()),
                            "bean at " + Sites.id(store.site()));
                }
            }
        }
    }

    static boolean isProxied(Class<?> bean) {
        return Stream.of(bean.getAnnotations())
                .anyMatch(each -> each.annotationType().isAnnotationPresent(NormalScope.class));
    }

    /** Returns whether Muster's codecs store all state that the analyzed code changes. */
    private boolean hasOwnCodecs() {
        return flow.trace().changedState.stream().allMatch(id -> flow.local()
                .stateField(id)
                .filter(UntypedValueCheck::isEncoded)
                .isPresent());
    }
}
