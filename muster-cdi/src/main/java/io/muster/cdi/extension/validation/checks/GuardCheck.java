package io.muster.cdi.extension.validation.checks;

import io.muster.bytecode.MethodBody.Instruction;
import io.muster.cdi.extension.model.ClassMembers;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.Severity;
import io.muster.cdi.extension.validation.flow.CallChain;
import io.muster.cdi.extension.validation.flow.CallChain.Site;
import io.muster.cdi.extension.validation.flow.DataFlow;
import io.muster.cdi.extension.validation.flow.Heap.HeapObject;
import io.muster.cdi.extension.validation.flow.Interceptions;
import io.muster.cdi.extension.validation.flow.Interceptions.Behavior;
import io.muster.cdi.extension.validation.flow.Sites;
import io.muster.cdi.extension.validation.flow.Trace.BeanCall;
import io.muster.cdi.extension.validation.flow.Value;
import io.muster.codes.DeploymentErrors;
import io.muster.codes.DeploymentWarnings;
import io.muster.release.ContextUse;
import jakarta.annotation.security.RolesAllowed;
import jakarta.inject.Inject;
import java.lang.annotation.Annotation;
import java.lang.classfile.Opcode;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Reports the interceptors and constraints of the methods that a write or read calls (problems 1139, 1141 and 1142).
 *
 * <p>Replicated beans call each other's replica instances, so no interceptor runs between them. The interceptors of any
 * other call run inside the write, on every node.
 */
record GuardCheck(Interceptions container, Severity certain, Problems problems) {

    /** Checks the calls of one method of a replicated bean. */
    void check(Method outer, String where, DataFlow flow) {
        Map<CallChain, BeanCall> byCallee = new HashMap<>();
        flow.trace().beanCalls.forEach(call -> byCallee.put(call.callee(), call));
        for (BeanCall call : flow.trace().beanCalls) {
            Class<?> caller = call.site().path().stream()
                    .flatMap(site -> Stream.ofNullable(byCallee.get(site.chain())))
                    .<Class<?>>map(BeanCall::bean)
                    .reduce(flow.application().bean(), (_, second) -> second);
            if (!call.site().chain().reviewed() && isIntercepted(flow, caller, call)) {
                Site site = call.site();
                Reporter reporter = (severity, code, text) -> problems.report(
                        severity,
                        code,
                        where,
                        "calls " + call.bean().getSimpleName() + "."
                                + call.method().getName() + " in " + site.chain() + ", whose " + text,
                        flow.sites().place(site),
                        where + Sites.id(site) + text);
                if (container.isReplicated(caller) && container.isReplicated(call.bean())) {
                    checkSkipped(outer, flow, call, reporter);
                } else if (flow.role() == DataFlow.Role.WRITE) {
                    checkRunning(flow, call, reporter);
                } else {
                    List<Annotation> bindings = container.bindings(call.bean(), call.method());
                    bindings.stream()
                            .flatMap(binding -> container.behavior(binding, bindings, flow.application()).stream())
                            .filter(behavior -> behavior.needsRequest() || behavior.doubt() != null)
                            .forEach(behavior -> flow.trace()
                                    .usesContext(behavior.needsRequest() ? ContextUse.CERTAIN : ContextUse.POSSIBLE));
                }
            }
        }
    }

    private interface Reporter {
        void report(Severity severity, String code, String text);
    }

    /** Returns whether the container would intercept a call between plain beans. */
    private boolean isIntercepted(DataFlow flow, Class<?> caller, BeanCall call) {
        if (Modifier.isPrivate(call.method().getModifiers())) {
            return false;
        }
        return caller != call.bean() || container.interceptsOwnCalls() || isThroughOwnProxy(flow, call);
    }

    /** Returns whether the line of a call loads a field into which the bean itself is injected. */
    private static boolean isThroughOwnProxy(DataFlow flow, BeanCall call) {
        List<Instruction> code = flow.sites().around(call.site());
        return code.stream()
                .filter(each -> each.opcode() == Opcode.GETFIELD
                        && each.line() == code.get(call.site().index()).line())
                .flatMap(each -> ClassMembers.field(
                        call.bean(), Objects.requireNonNull(each.use()).name())
                        .stream())
                .anyMatch(field -> field.isAnnotationPresent(Inject.class)
                        && field.getType().isAssignableFrom(call.bean()));
    }

    private void checkSkipped(Method outer, DataFlow flow, BeanCall call, Reporter reporter) {
        List<Annotation> bindings = container.bindings(call.bean(), call.method());
        for (Annotation binding : bindings) {
            if (container.bindings(flow.application().bean(), outer).stream()
                    .noneMatch(passed -> implies(passed, binding))) {
                container.behavior(binding, bindings, flow.application()).ifPresent(behavior -> {
                    String text = name(binding) + " does not run inside a replicated bean. Put it on " + outer.getName()
                            + " too";
                    if (behavior.denies()) {
                        reporter.report(certain, DeploymentErrors.GUARD_SKIPPED, "guard " + text);
                    } else {
                        reporter.report(
                                Severity.WARNING,
                                DeploymentWarnings.INTERCEPTOR_IN_WRITE,
                                "interceptor " + text + ", or move the call to the caller");
                    }
                });
            }
        }
        for (int i = 0; i < call.arguments().size(); i++) {
            int from = flow.parameters().stream()
                    .map(Value::objects)
                    .toList()
                    .indexOf(call.arguments().get(i).objects());
            for (Annotation constraint : container.constraints(call.method().getParameters()[i])) {
                if (from < 0
                        || !container.constraints(outer.getParameters()[from]).contains(constraint)) {
                    // Another constraint may imply this one, and a part or a computed value may always satisfy it.
                    boolean mayHold = from < 0
                            ? !call.arguments().get(i).has(HeapObject.Given.class)
                                    || Stream.of(outer.getParameters())
                                            .anyMatch(each ->
                                                    !container.constraints(each).isEmpty())
                            : !container
                                    .constraints(outer.getParameters()[from])
                                    .isEmpty();
                    reporter.report(
                            mayHold ? Severity.WARNING : certain,
                            DeploymentErrors.GUARD_SKIPPED,
                            "constraint " + name(constraint)
                                    + " is not checked inside a replicated bean. Take the value as a parameter of "
                                    + outer.getName()
                                    + " with that constraint, or replace the constraint by a check in the code");
                }
            }
        }
    }

    private void checkRunning(DataFlow flow, BeanCall call, Reporter reporter) {
        List<Annotation> bindings = container.bindings(call.bean(), call.method());
        for (Annotation binding : bindings) {
            Behavior behavior =
                    container.behavior(binding, bindings, flow.application()).orElse(null);
            if (behavior != null && behavior.needsRequest()) {
                reporter.report(
                        certain,
                        DeploymentErrors.REQUEST_IN_WRITE,
                        name(binding) + " needs the request, but a write runs on every node without it. Move that"
                                + " annotation to the write");
            } else if (behavior != null && behavior.doubt() != null) {
                reporter.report(
                        Severity.WARNING,
                        DeploymentWarnings.INTERCEPTOR_IN_WRITE,
                        "interceptor " + name(binding) + " runs on every node and may differ there (" + behavior.doubt()
                                + "). Move the call to the caller");
            }
        }
    }

    /** Returns whether a caller that has passed one guard would pass another. */
    private static boolean implies(Annotation passed, Annotation guard) {
        if (passed.equals(guard)) {
            return true;
        }
        return Interceptions.isSecurity(passed)
                && Interceptions.isSecurity(guard)
                && (name(guard).equals("@Authenticated")
                        || (passed instanceof RolesAllowed outer
                                && guard instanceof RolesAllowed inner
                                && List.of(inner.value()).containsAll(List.of(outer.value()))));
    }

    private static String name(Annotation annotation) {
        return "@" + annotation.annotationType().getSimpleName();
    }
}
