package io.muster.cdi.extension.validation.declarations;

import io.muster.cdi.extension.model.ClassMembers;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.Roles;
import io.muster.cdi.extension.validation.flow.BeanEffects;
import io.muster.cdi.extension.validation.flow.Remedies;
import io.muster.codes.DeploymentErrors;
import io.muster.codes.DeploymentWarnings;
import java.lang.reflect.Method;
import java.util.List;
import java.util.stream.Stream;

/** Reports what a replicated bean cannot do as a REST resource or as an observer (problems 1007, 1010 and 1601). */
public record RoleCheck(Class<?> bean, MethodTable table, InstanceUse instance, Problems problems) {
    void run() {
        ClassMembers.fields(bean)
                .filter(Roles::isRequestValue)
                .forEach(field -> problems.error(
                        DeploymentErrors.OTHER_COMPONENT,
                        bean.getSimpleName() + "." + field.getName(),
                        "holds a value of one request, but all requests share the bean. Make it a parameter"));
        boolean hasContext = ClassMembers.fields(bean).anyMatch(Roles::isRequestContext);
        for (Method write : table.writes().values()) {
            Stream.of(write.getParameters())
                    .filter(Roles::isRequestContext)
                    .forEach(each -> usesRequest(write, each.getType()));
            if (hasContext) {
                instance.loadedFields(write).stream()
                        .filter(Roles::isRequestContext)
                        .forEach(each -> usesRequest(write, each.getType()));
            }
            if (Roles.event(write).isPresent() && write.getParameterCount() > 1) {
                problems.error(
                        DeploymentErrors.OBSERVER_OR_PRODUCER,
                        table.where(write),
                        "is a write that observes an event and has further parameters, which would be copied into the"
                                + " log. Keep only the event, and inject beans into fields");
            }
        }
    }

    /** Warns of a write that observes what another publishes. Every node fires such an event. */
    public static void checkPublishedEvents(List<BeanEffects.Effect> methods, Problems problems) {
        for (BeanEffects.Effect observer : methods) {
            Roles.event(observer.method())
                    .ifPresent(event -> methods.forEach(write -> {
                        if (observer.write() && mayPublish(write, event.getType())) {
                            problems.warning(
                                    DeploymentWarnings.EVENT_IN_WRITE,
                                    observer.where(),
                                    "is a write that observes what " + write.where()
                                            + " publishes, so it runs once for each"
                                            + " node. Remove @Observes, and call it from that write");
                        }
                    }));
        }
    }

    /** Returns whether a write may publish an event of a class. An event of an unknown class may have any. */
    private static boolean mayPublish(BeanEffects.Effect write, Class<?> event) {
        return write.flow().trace().published.stream().anyMatch(value -> {
            List<Class<?>> types =
                    value.classes(write.method().getDeclaringClass()).toList();
            return types.stream().anyMatch(event::isAssignableFrom)
                    || types.stream().allMatch(type -> type.isAssignableFrom(event));
        });
    }

    private void usesRequest(Method write, Class<?> context) {
        problems.error(
                DeploymentErrors.OTHER_COMPONENT,
                table.where(write),
                "is a write and uses the @Context " + context.getSimpleName() + ", which only the calling node has. "
                        + (context.getSimpleName().equals("UriInfo")
                                ? "Remove it, and build a location with UriBuilder.fromResource(" + bean.getSimpleName()
                                        + ".class), which Response.created resolves against the request"
                                : "Move the method to a resource that calls this bean. " + Remedies.IDENTITY));
    }
}
