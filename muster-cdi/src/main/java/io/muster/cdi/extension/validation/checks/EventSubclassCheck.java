package io.muster.cdi.extension.validation.checks;

import io.muster.cdi.extension.model.BeanMethod;
import io.muster.cdi.extension.model.ClassMembers;
import io.muster.cdi.extension.model.Deployment;
import io.muster.cdi.extension.model.InjectionSite;
import io.muster.cdi.extension.model.Injections;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.ReplicatedBean;
import io.muster.cdi.extension.model.Roles;
import io.muster.cdi.extension.model.Severity;
import io.muster.cdi.extension.validation.flow.ApplicationClasses;
import io.muster.cdi.extension.validation.flow.CodeWalk;
import io.muster.codec.type.TypeVariables;
import io.muster.codes.DeploymentErrors;
import jakarta.enterprise.event.Event;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Any;
import jakarta.enterprise.inject.spi.BeanContainer;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.lang.reflect.ParameterizedType;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** Reports events whose class extends the one that a write observes (problem 1146). The log cannot hold them. */
record EventSubclassCheck(
        Deployment deployment, BeanContainer container, CodeWalk code, Severity certain, Problems problems) {
    void run() {
        for (ReplicatedBean<?> bean : deployment.beans()) {
            for (BeanMethod method : bean.methods()) {
                Optional<Parameter> event = Roles.event(method.invoker().method());
                if (event.isPresent()
                        && method instanceof BeanMethod.WriteMethod write
                        && write.arguments().refusesSubclasses()) {
                    Callers.candidates(container, problems).stream()
                            .filter(type -> !deployment.byClass().containsKey(type))
                            .filter(new ApplicationClasses(bean.javaClass(), code, false)::contains)
                            .forEach(type ->
                                    InjectionSite.of(type).forEach(site -> check(write, event.get(), type, site)));
                }
            }
        }
    }

    private void check(BeanMethod write, Parameter event, Class<?> sender, InjectionSite site) {
        if (site.rawType() != Event.class
                || !(site.type() instanceof ParameterizedType source)
                || !qualifiers(site.element()).containsAll(qualifiers(event))) {
            return;
        }
        Class<?> declared = TypeVariables.erasure(source.getActualTypeArguments()[0]);
        Class<?> observed = event.getType();
        String fire = event.isAnnotationPresent(Observes.class) ? "fire" : "fireAsync";
        List<CodeWalk.Step> steps = ClassMembers.methods(sender).stream()
                .flatMap(method -> steps(method, sender))
                .toList();
        if (steps.stream()
                .noneMatch(
                        step -> step.type() == Event.class && step.use().name().equals(fire))) {
            return;
        }
        Stream.<Class<?>>concat(
                        Stream.of(declared),
                        steps.stream()
                                .filter(step -> step.use().name().equals("<init>"))
                                .map(CodeWalk.Step::type))
                .filter(type -> type != observed && observed.isAssignableFrom(type) && declared.isAssignableFrom(type))
                .findFirst()
                .ifPresent(type -> problems.report(
                        type == declared && !isCalledInside(sender) ? certain : Severity.WARNING,
                        DeploymentErrors.EVENT_SUBCLASS,
                        write.where(),
                        "is a write that observes " + observed.getSimpleName() + ", and " + site.where()
                                + " can fire the subclass " + type.getSimpleName()
                                + ", which the log cannot hold. Observe the event in a bean that is not replicated,"
                                + " and pass its values to the write"));
    }

    /** Returns whether a replicated bean calls a class. An event that is fired inside a write is not encoded. */
    private boolean isCalledInside(Class<?> sender) {
        return deployment.beans().stream()
                .flatMap(bean -> StreamSupport.stream(bean.methods().spliterator(), false)
                        .flatMap(method -> steps(method.invoker().method(), bean.javaClass())))
                .anyMatch(step -> step.type() != Object.class && step.type().isAssignableFrom(sender));
    }

    private Stream<CodeWalk.Step> steps(Method method, Class<?> owner) {
        return code.from(method, owner, _ -> true).steps().stream();
    }

    private List<Annotation> qualifiers(AnnotatedElement element) {
        return Injections.qualifiers(container, List.of(element.getAnnotations()), "").stream()
                .filter(each -> !(each instanceof Any))
                .toList();
    }
}
