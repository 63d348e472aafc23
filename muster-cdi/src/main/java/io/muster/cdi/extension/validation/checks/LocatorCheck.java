package io.muster.cdi.extension.validation.checks;

import static io.muster.cdi.extension.validation.flow.ApplicationClasses.hasAnnotation;

import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.Severity;
import io.muster.cdi.extension.validation.flow.DataFlow;
import io.muster.cdi.extension.validation.flow.Heap.HeapObject;
import io.muster.cdi.extension.validation.flow.LibraryCode;
import io.muster.cdi.extension.validation.flow.LocalFields;
import io.muster.cdi.extension.validation.flow.Remedies;
import io.muster.cdi.extension.validation.flow.Value;
import io.muster.codes.DeploymentErrors;
import java.io.IOException;
import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Reports a sub-resource locator that returns a copy of stored data, which a request then changes (problem 1134). */
record LocatorCheck(DataFlow flow, Method locator, String where, Severity certain, Problems problems) {
    private static final String PATH = "jakarta.ws.rs.Path";

    static boolean isLocator(Method method) {
        return hasAnnotation(method, PATH) && !handlesRequests(method);
    }

    void run() {
        if (isLocator(locator)
                && flow.heap().reachable(flow.returned()).stream().anyMatch(this::isStored)) {
            Set<Class<?>> seen = new HashSet<>();
            check(locator.getReturnType(), seen);
            flow.returned().objects().stream()
                    .flatMap(object -> Stream.ofNullable(LibraryCode.exactClass(object)))
                    .forEach(type -> check(type, seen));
        }
    }

    private boolean isStored(HeapObject object) {
        return flow.isCaller()
                ? flow.trace().calls.stream().anyMatch(call -> call.returnsState(object))
                : flow.heap().isKept(Value.of(object));
    }

    private void check(Class<?> resource, Set<Class<?>> seen) {
        for (Method method : seen.add(resource) ? LocalFields.methods(resource) : List.<Method>of()) {
            if (handlesRequests(method)) {
                checkRequest(resource, method);
            } else if (hasAnnotation(method, PATH)) {
                check(method.getReturnType(), seen);
            }
        }
    }

    private void checkRequest(Class<?> resource, Method method) {
        DataFlow request = flow.local().flow(DataFlow.Role.READ);
        try {
            String change = request.analyze(method, resource, new HeapObject.State(where))
                    .changes()
                    .get(where);
            // A resource around the copy may change only its own fields, or save the copy.
            boolean isCopy = flow.returned().objects().stream().anyMatch(this::isStored);
            if (change != null) {
                problems.report(
                        isCopy ? certain : Severity.WARNING,
                        DeploymentErrors.COPY_CHANGED,
                        where,
                        "is a sub-resource locator that returns a copy of stored data, and a request changes it by "
                                + change + ", so the change is lost. Replace that resource method by one that calls a"
                                + " @Replicated method");
            }
        } catch (IOException | RuntimeException | LinkageError e) {
            Remedies.reportUnchecked(problems, where, e);
        }
    }

    private static boolean handlesRequests(Method method) {
        return Stream.of(method.getAnnotations())
                .anyMatch(each -> hasAnnotation(each.annotationType(), "jakarta.ws.rs.HttpMethod"));
    }
}
