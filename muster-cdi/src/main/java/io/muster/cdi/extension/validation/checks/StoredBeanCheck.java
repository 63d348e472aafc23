package io.muster.cdi.extension.validation.checks;

import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.Severity;
import io.muster.cdi.extension.validation.flow.CallChain.Site;
import io.muster.cdi.extension.validation.flow.DataFlow;
import io.muster.cdi.extension.validation.flow.FieldModel;
import io.muster.cdi.extension.validation.flow.Heap;
import io.muster.cdi.extension.validation.flow.Heap.HeapObject;
import io.muster.cdi.extension.validation.flow.Sites;
import io.muster.cdi.extension.validation.flow.Trace;
import io.muster.cdi.extension.validation.flow.Value;
import io.muster.codes.DeploymentWarnings;
import jakarta.enterprise.context.NormalScope;
import jakarta.inject.Singleton;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Reports a bean that becomes a part of the state or of a write's argument, which hold only data (problem 1137). */
record StoredBeanCheck(DataFlow flow, String where, Severity certain, Problems problems) {
    /** Checks the stores into some objects. */
    void run(Predicate<Value> isStored) {
        for (Trace.Store store : flow.trace().storedBeans) {

            if (store.site().chain().reviewed() || !isStored.test(store.target())) {
                continue;
            }
            for (HeapObject object : store.value().objects()) {
                Class<?> bean = beanClass(object);
                boolean proxy = isProxy(object);
                if (proxy || object instanceof HeapObject.Bean || bean.isAnnotationPresent(Singleton.class)) {
                    problems.report(
                            proxy && failsSnapshots(store) ? certain : Severity.WARNING,
                            DeploymentWarnings.VALUE_NOT_STORABLE,
                            where,
                            "keeps the bean " + bean.getSimpleName() + " in "
                                    + (store.declared() == null ? "a collection" : store.slot())
                                    + " of the stored data, which no snapshot or copy can bring back. Keep only data"
                                    + " there, and pass the bean to the methods that need it",
                            flow.sites().place(store.site()),
                            "bean at " + Sites.id(store.site()));
                }
            }
        }
    }

    /** Checks an argument that a caller passes to a write. */
    void checkProxy(Site site, Value argument, String target) {
        argument.objects().stream()
                .filter(each -> isProxy(each) && !site.chain().reviewed())
                .forEach(proxy -> problems.report(
                        Severity.WARNING,
                        DeploymentWarnings.VALUE_NOT_STORABLE,
                        where,
                        "passes the injected " + beanClass(proxy).getSimpleName() + " as " + target
                                + ". It is a proxy, which the log cannot hold. Pass the values that the write needs",
                        flow.sites().place(site),
                        "proxy at " + Sites.id(site)));
    }

    private static Class<?> beanClass(HeapObject object) {
        return object instanceof HeapObject.Bean replicated
                ? replicated.type()
                : object instanceof HeapObject.Shared shared && shared.managed() ? shared.type() : Object.class;
    }

    private static boolean isProxy(HeapObject object) {
        return object instanceof HeapObject.Shared
                && Stream.of(beanClass(object).getAnnotations())
                        .anyMatch(each -> each.annotationType().isAnnotationPresent(NormalScope.class));
    }

    /** Returns whether a stored value stays where Muster's own codecs must save it. */
    private boolean failsSnapshots(Trace.Store store) {
        Predicate<String> saved = slot -> !slot.startsWith(Heap.TRANSIENT) && !slot.equals(Heap.PARTS);
        return store.value().objects().size() == 1
                && saved.test(store.slot())
                && flow.heap().isKept(store.target(), saved)
                && flow.trace().stores.stream()
                        .noneMatch(other -> other.slot().equals(store.slot())
                                && other.value().objects().isEmpty())
                && flow.trace().changedState.stream()
                        .allMatch(id -> flow.local()
                                .stateField(id)
                                .filter(FieldModel::isEncoded)
                                .isPresent());
    }
}
