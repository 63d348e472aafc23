package io.muster.cdi.service.addon;

import io.muster.MusterConfig;
import io.muster.bytecode.Classes;
import io.muster.cdi.extension.model.Addon;
import io.muster.cdi.extension.model.CdiKeys;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.validation.checks.Callers;
import io.muster.cdi.extension.validation.checks.ScheduleMemoryCheck;
import io.muster.cdi.extension.validation.flow.InjectedBeans;
import io.muster.cdi.service.ActivityInterceptor;
import io.muster.cdi.service.ActivityMethods;
import io.muster.cdi.service.Adopted;
import io.muster.cdi.service.AdoptionBinding;
import io.muster.cdi.service.DatabaseUse;
import io.muster.cdi.service.ServiceDeployment;
import io.muster.service.collection.ReplicatedMap;
import io.muster.service.collection.internal.CollectionTypes;
import io.muster.service.topic.DurableTopic;
import io.muster.service.topic.TransientTopic;
import jakarta.enterprise.inject.spi.BeanContainer;
import jakarta.interceptor.InvocationContext;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.ConfigProvider;
import org.jspecify.annotations.Nullable;

/** The only implementation of {@link Addon}. {@link Addon#create} loads this class by name. */
public final class ServiceAddon implements Addon {
    private @Nullable Boolean adopts;

    @Override
    public List<Class<?>> beans() {
        return ServiceDeployment.beans();
    }

    @Override
    public Annotation interceptorBinding() {
        return Adopted.Literal.INSTANCE;
    }

    @Override
    public boolean intercepts(Method method) {
        return AdoptionBinding.foreign(method) && AdoptionBinding.interceptable(method) && adopts();
    }

    private synchronized boolean adopts() {
        if (adopts == null) {
            adopts = AdoptionBinding.enabled(ServiceAddon::property);
        }
        return adopts;
    }

    private static Optional<String> property(String key) {
        return ConfigProvider.getConfig().getOptionalValue(key, String.class);
    }

    private static boolean hasPeers() {
        return property("muster.peers").orElse("").contains(",")
                || Stream.of("custom", "dns", "file", "multicast", "srv")
                        .anyMatch(kind -> property("muster.discovery." + kind).isPresent());
    }

    @Override
    public Optional<Class<?>> namedType(String className) {
        boolean topic = List.of(DurableTopic.class.getName(), TransientTopic.class.getName())
                .contains(className);
        return topic || className.startsWith(ReplicatedMap.class.getPackageName())
                ? Classes.load(className, ServiceAddon.class)
                        .filter(type -> topic || CollectionTypes.isCollection(type))
                : Optional.empty();
    }

    @Override
    public @Nullable Object callActivity(InvocationContext call, BeanContainer container) throws Exception {
        return ActivityInterceptor.journal(
                call, container.createInstance().select(ActivityMethods.class).get());
    }

    @Override
    public void checkCode(Collection<Class<?>> beans, BeanContainer container, Problems problems) {
        WorkflowCodeCheck.check(beans, container, problems);
        List<Class<?>> all = ofApplication(beans, container, problems);
        ScheduleCallCheck.check(beans, all, problems);
        ScheduleMemoryCheck.check(beans, all, hasPeers(), container, problems);

        if (!Boolean.parseBoolean(
                property("quarkus.quartz.clustered").orElse("").strip())) {
            TimerCheck.check(beans, all, container, problems);
        }
    }

    @Override
    public void checkTransactions(
            Collection<Class<?>> beans, Set<Method> startingWork, BeanContainer container, Problems problems) {
        List<Class<?>> all = ofApplication(beans, container, problems);
        boolean database = property(CdiKeys.SQL_DATA_SOURCE.name()).isPresent() || DatabaseUse.exists(all, container);
        new TransactionCheck(new InjectedBeans(container, beans), startingWork, problems).check(all, database);
    }

    /** Adds the other beans of the container, because a CDI Lite build records only those that use Muster. */
    private static List<Class<?>> ofApplication(
            Collection<Class<?>> beans, BeanContainer container, Problems problems) {
        return Stream.concat(beans.stream(), Callers.candidates(container, problems).stream())
                .distinct()
                .filter(type -> !Classes.isOfJdk(type) && !Classes.isOfMuster(type))
                .sorted(Comparator.comparing(Class::getName))
                .toList();
    }

    @Override
    public Deployed deploy(
            Collection<Class<?>> beans, Collection<Class<?>> injected, MusterConfig config, Problems problems) {
        return ServiceDeployment.inspect(beans, injected, config, ServiceAddon::property, problems);
    }
}
