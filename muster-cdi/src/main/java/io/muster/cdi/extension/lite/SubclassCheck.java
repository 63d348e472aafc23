package io.muster.cdi.extension.lite;

import io.muster.bytecode.Classes;
import io.muster.cdi.Activity;
import io.muster.cdi.extension.InterceptionGaps;
import io.muster.cdi.extension.MusterLifecycle;
import io.muster.cdi.extension.model.Overrides;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.Roles;
import io.muster.cdi.extension.model.Stereotypes;
import io.muster.cdi.extension.model.WriteAnnotations;
import io.muster.codes.DeploymentErrors;
import jakarta.enterprise.inject.Any;
import jakarta.enterprise.inject.spi.Bean;
import jakarta.enterprise.inject.spi.BeanManager;
import java.lang.reflect.Method;
import java.util.List;

/**
 * Checks that the container intercepts every write, read and activity. CDI Lite does not let an extension replace an
 * instance, so a method that the container misses stops the deployment.
 */
final class SubclassCheck {
    private SubclassCheck() {}

    /** Creates the facades, whose classes tell what is intercepted. */
    static void run(MusterLifecycle lifecycle, List<Class<?>> classes, BeanManager container) {
        Problems problems = new Problems();
        classes.forEach(problems.places()::add);

        lifecycle
                .createFacades(container, _ -> true)
                .forEach((bean, facade) -> new InterceptionGaps(
                                bean.javaClass(),
                                facade.getClass(),
                                method -> bean.routes(method) && !isCallback(method))
                        .report(problems));
        for (Bean<?> bean : container.getBeans(Object.class, Any.Literal.INSTANCE)) {
            Class<?> type = bean.getBeanClass();
            if (type != null && !classes.contains(type) && Stereotypes.isReplicated(type)) {
                problems.error(
                        DeploymentErrors.NOT_DISCOVERED,
                        type.getSimpleName(),
                        "has a @Replicated method that the build did not see. Add @Replicated to the class");
            }
        }
        // An activity's bean may need a database or a request, so only the name that Quarkus gives its class is tried.
        for (Class<?> type : classes) {
            if (Overrides.mentions(type, Activity.class)) {
                Classes.load(type.getName() + "_Subclass", type)
                        .ifPresent(subclass -> new InterceptionGaps(
                                        type, subclass, method -> method.isAnnotationPresent(Activity.class))
                                .report(problems));
            }
        }
        problems.rejection().ifPresent(rejection -> {
            throw rejection;
        });
    }

    /** No container intercepts a callback. A call of one that changes the state is reported with its caller. */
    private static boolean isCallback(Method method) {
        return Roles.isCallback(method) && !WriteAnnotations.isWrite(method);
    }
}
