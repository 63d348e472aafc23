package io.muster.cdi.extension.validation.declarations;

import io.muster.cdi.extension.model.ClassMembers;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.Roles;
import io.muster.cdi.extension.validation.flow.Remedies;
import io.muster.codes.DeploymentErrors;
import java.lang.reflect.Method;
import java.util.stream.Stream;

/** Reports what a replicated bean cannot do as a REST resource or as an observer (problems 1007 and 1010). */
record RoleCheck(Class<?> bean, MethodTable table, InstanceUse instance, Problems problems) {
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
