package io.muster.cdi.service;

import io.muster.MusterConfig;
import io.muster.cdi.extension.model.CdiKeys;
import io.muster.cdi.extension.model.ClassMembers;
import io.muster.codes.DeploymentErrors;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.service.internal.builds.StoredName.Kind;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Finds the methods with Helidon's or Jakarta's schedule annotations, and competes for a lock for each, so that it runs
 * on one node only.
 */
public final class AdoptionBinding implements ServiceBinding {
    private static final String KEY = CdiKeys.SCHEDULING_ADOPT.name();
    private static final String ASYNCHRONOUS = "jakarta.enterprise.concurrent.Asynchronous";
    private static final Set<String> ANNOTATIONS = Set.of(
            "io.helidon.scheduling.Scheduling$Cron",
            "io.helidon.scheduling.Scheduling$FixedRate",
            "io.helidon.microprofile.scheduling.Scheduled",
            "io.helidon.microprofile.scheduling.FixedRate",
            "jakarta.ejb.Schedule",
            "jakarta.ejb.Schedules");

    private final Set<Method> methods = new LinkedHashSet<>();

    AdoptionBinding() {}

    /** Returns whether adoption is on. The extension must know before the whole configuration has been checked. */
    public static boolean enabled(Function<String, Optional<String>> properties) {
        return MusterConfig.read(key -> key.equals(KEY) ? properties.apply(KEY).orElse(null) : null, List.of())
                .config()
                .filter(AdoptionBinding::enabled)
                .isPresent();
    }

    private static boolean enabled(MusterConfig config) {
        return config.get(CdiKeys.SCHEDULING_ADOPT);
    }

    /** Returns whether another scheduler runs a method. */
    public static boolean foreign(Method method) {
        return Stream.of(method.getAnnotations()).anyMatch(AdoptionBinding::foreign);
    }

    private static boolean foreign(Annotation annotation) {
        Class<?> type = annotation.annotationType();
        try {
            return type.getName().equals(ASYNCHRONOUS)
                    ? ((Object[]) type.getMethod("runAt").invoke(annotation)).length > 0
                    : ANNOTATIONS.contains(type.getName());
        } catch (ReflectiveOperationException olderThanRunAt) {
            return false;
        }
    }

    /** Returns whether an interceptor can skip a method. */
    public static boolean interceptable(Method method) {
        return (method.getModifiers() & (Modifier.PRIVATE | Modifier.STATIC | Modifier.FINAL)) == 0
                && !Modifier.isFinal(method.getDeclaringClass().getModifiers())
                && (method.getReturnType() == void.class
                        || !method.getReturnType().isPrimitive());
    }

    @Override
    public void inspect(Class<?> bean, Inspection inspection) {
        for (Method method : ClassMembers.methods(bean)) {
            if (!enabled(inspection.config()) || !foreign(method)) {
                continue;
            }
            inspection.enable(Service.LOCKS);
            methods.add(method);
            inspection
                    .names()
                    .add(
                            Kind.ADOPTED_SCHEDULE,
                            "",
                            AdoptedLocks.name(method),
                            true,
                            bean,
                            bean.getSimpleName() + "." + method.getName());
            if (!interceptable(method)) {
                inspection
                        .problems()
                        .error(
                                DeploymentErrors.ADOPTED_METHOD,
                                bean.getSimpleName() + "." + method.getName(),
                                "would run on every node, because it cannot be intercepted. Make it a void method"
                                        + " that is not private, static or final, in a class that is not final");
            }
        }
    }

    @Override
    public Stream<String> workOfMembers() {
        return methods.stream()
                .map(method -> "schedule " + method.getDeclaringClass().getSimpleName() + "." + method.getName());
    }

    @Override
    public void prepare(Services services, BeanAccess beans) {
        if (services.node().config().client()) {
            return;
        }
        for (Method method : methods) {
            beans.get(AdoptedLocks.class).campaign(services, method);
        }
    }
}
