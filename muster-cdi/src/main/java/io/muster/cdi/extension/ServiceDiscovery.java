package io.muster.cdi.extension;

import io.muster.cdi.extension.model.Deployment;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.validation.WorkflowCodeCheck;
import io.muster.cdi.service.Adopted;
import io.muster.cdi.service.AdoptionBinding;
import io.muster.cdi.service.NamedBean;
import io.muster.cdi.service.ServiceDeployment;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Any;
import jakarta.enterprise.inject.spi.AfterBeanDiscovery;
import jakarta.enterprise.inject.spi.AnnotatedMethod;
import jakarta.enterprise.inject.spi.BeanContainer;
import jakarta.enterprise.inject.spi.ProcessAnnotatedType;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.eclipse.microprofile.config.ConfigProvider;
import org.jspecify.annotations.Nullable;

/** Collects the application's classes for {@link ServiceDeployment} from the events of a portable extension. */
final class ServiceDiscovery {
    // Containers may fire the events of different classes on different threads.
    private final Set<Class<?>> beans = ConcurrentHashMap.newKeySet();
    private final Set<Class<?>> injected = ConcurrentHashMap.newKeySet();
    private @Nullable Boolean adopts;

    static void addNamedBeans(AfterBeanDiscovery event, ServiceDeployment services) {
        services.namedBeans().forEach((bean, instance) -> event.addBean()
                .id((bean.readOnly() ? "muster.read-only." : "muster.named.") + bean.name())
                .types(bean.type(), Object.class)
                .qualifiers(NamedBean.qualifier(bean.name(), bean.readOnly()), Any.Literal.INSTANCE)
                .scope(ApplicationScoped.class)
                .createWith(context -> instance.get()));
    }

    <T> void adopt(ProcessAnnotatedType<T> event) {
        Predicate<AnnotatedMethod<? super T>> adoptable = method -> AdoptionBinding.foreign(method.getJavaMember())
                && AdoptionBinding.interceptable(method.getJavaMember());
        if (event.getAnnotatedType().getMethods().stream().anyMatch(adoptable) && adopts()) {
            event.configureAnnotatedType()
                    .filterMethods(adoptable)
                    .forEach(method -> method.add(Adopted.Literal.INSTANCE));
        }
    }

    private synchronized boolean adopts() {
        if (adopts == null) {
            adopts = AdoptionBinding.enabled(ServiceDiscovery::property);
        }
        return adopts;
    }

    private static Optional<String> property(String key) {
        return ConfigProvider.getConfig().getOptionalValue(key, String.class);
    }

    void bean(Class<?> type) {
        beans.add(type);
        injected.add(type);
    }

    void injectionTarget(Class<?> type) {
        injected.add(type);
    }

    ServiceDeployment inspect(Deployment deployment, BeanContainer container, Problems problems) {
        deployment.beans().forEach(bean -> bean(bean.javaClass()));
        WorkflowCodeCheck.check(beans, container, problems);
        return ServiceDeployment.inspect(beans, injected, deployment.config(), ServiceDiscovery::property, problems);
    }
}
