package io.muster.cdi.service;

import io.muster.DeploymentRejectedException;
import io.muster.MusterConfig;
import io.muster.MusterNode;
import io.muster.cdi.extension.model.Addon;
import io.muster.cdi.extension.model.CdiKeys;
import io.muster.cdi.extension.model.InjectionSite;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.StartupCalls;
import io.muster.codes.ConfigCodes;
import io.muster.codes.DeploymentErrors;
import io.muster.codes.ServiceCodes;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.service.internal.WorkGate;
import io.muster.service.internal.WorkflowThread;
import io.muster.service.internal.builds.RenameCheck;
import io.muster.service.internal.problems.Problem;
import io.muster.service.internal.problems.ProblemKind;
import io.muster.service.internal.problems.ProblemMonitor;
import io.muster.service.internal.sql.Database;
import io.muster.service.internal.sql.TransactionGuard;
import io.muster.service.work.internal.WorkflowModule;
import io.muster.spi.CommandHandler;
import jakarta.enterprise.inject.spi.BeanContainer;
import java.lang.System.Logger.Level;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The services that one application uses, found by reflection on its classes, and their life cycle. */
public final class ServiceDeployment implements Addon.Deployed {
    private final List<ServiceBinding> bindings;
    private final Supplier<Services> factory;
    private final MusterConfig config;
    private final DeclaredNames names;
    private final boolean needsDatabase;
    private final AtomicBoolean started = new AtomicBoolean();
    private volatile Services services;
    private volatile Optional<RenameCheck> renames = Optional.empty();
    private volatile @Nullable ResettableHandles handles;
    private @Nullable BeanAccess beanAccess;

    private ServiceDeployment(List<ServiceBinding> bindings, Supplier<Services> factory, Inspection inspection) {
        this.config = inspection.config();
        this.names = inspection.names();
        this.needsDatabase = !inspection.databaseUsers().isEmpty();
        this.bindings = bindings;
        this.factory = factory;
        this.services = factory.get();
    }

    private static List<ServiceBinding> newBindings() {
        return List.of(
                new SqlBinding(),
                new ContextBinding(),
                new CollectionBinding(),
                new TopicBinding(),
                new EntityBinding(),
                new TaskBinding(),
                new AdoptionBinding(),
                new WorkflowBinding(),
                new JobBinding(),
                new OutboxBinding());
    }

    /** Returns the classes that the container's extension must add as beans or interceptors. */
    public static List<Class<?>> beans() {
        return List.of(
                ServiceRuntime.class,
                ServiceProducers.class,
                AdoptionInterceptor.class,
                AdoptedLocks.class,
                ActivityInterceptor.class,
                ActivityMethods.class,
                ApplicationBeans.class);
    }

    /**
     * Inspects an application.
     *
     * @param beans its enabled bean classes
     * @param injected all classes into which the container injects
     * @param config the node's configuration
     * @param properties the application's configuration
     * @param problems receives all errors and warnings
     */
    public static ServiceDeployment inspect(
            Collection<Class<?>> beans,
            Collection<Class<?>> injected,
            MusterConfig config,
            Function<String, Optional<String>> properties,
            Problems problems) {
        Inspection inspection = new Inspection(config, properties, problems);
        enableConfigured(inspection);
        inspection.names().addClasses(beans);
        inspection.names().addClasses(injected);
        List<ServiceBinding> bindings = newBindings();
        for (Class<?> bean : sorted(beans)) {
            bindings.forEach(binding -> binding.inspect(bean, inspection));
        }
        for (Class<?> type : sorted(injected)) {
            for (InjectionSite site : InjectionSite.of(type)) {
                bindings.forEach(binding -> binding.inspect(site, inspection));
            }
        }
        bindings.forEach(binding -> binding.finish(inspection));
        List<Service> enabled = List.copyOf(inspection.enabled());
        ServiceDeployment deployment =
                new ServiceDeployment(bindings, () -> Services.prepare(config, enabled), inspection);
        Set<String> names = new HashSet<>();
        deployment.namedBeans().stream()
                .filter(bean -> !bean.readOnly() && !names.add(bean.name()))
                .forEach(bean -> problems.error(
                        DeploymentErrors.TOPIC_DECLARATION,
                        "@Named(\"" + bean.name() + "\")",
                        "names both a collection and a topic. Use two names"));
        return deployment;
    }

    private static List<Class<?>> sorted(Collection<Class<?>> classes) {
        List<Class<?>> own = beans();
        return classes.stream()
                .filter(type -> !own.contains(type))
                .distinct()
                .sorted(Comparator.comparing(Class::getName))
                .toList();
    }

    private static void enableConfigured(Inspection inspection) {
        String text = inspection.config().get(CdiKeys.SERVICES).orElse("");
        for (String name : text.toUpperCase(Locale.ROOT).split("[\\s,;\\[\\]\"']+", -1)) {
            Optional<Service> service = Stream.of(Service.values())
                    .filter(each -> each.name().equals(name.replaceAll("^(SINGLETONS|SCHEDULES)$", "LOCKS")))
                    .findFirst();
            service.ifPresent(inspection::enable);
            if (service.isEmpty() && !name.isEmpty()) {
                String known = Arrays.toString(Service.values()).toLowerCase(Locale.ROOT);
                inspection
                        .problems()
                        .error(
                                ConfigCodes.BAD_VALUE,
                                "muster.services",
                                "'" + name.toLowerCase(Locale.ROOT) + "' is not one of " + known);
            }
        }
    }

    @Override
    public List<Addon.Named> namedBeans() {
        return bindings.stream()
                .flatMap(binding -> binding.namedBeans(() -> services).stream())
                .map(bean -> new Addon.Named(bean.type(), bean.name(), bean.readOnly(), () -> handle(bean.instance())))
                .toList();
    }

    /** Returns the object to inject for a part of the services. */
    <T> T handle(Supplier<T> source) {
        ResettableHandles inTest = handles;
        return inTest == null ? source.get() : inTest.of(source);
    }

    Services services() {
        return services;
    }

    @Override
    public boolean needsDatabase() {
        return needsDatabase;
    }

    @Override
    public void allowReset(StartupCalls startup) {
        handles = new ResettableHandles(startup, this::services);
    }

    @Override
    public void abandonWork() {
        services.unwrap(WorkGate.class).abandon();
    }

    @Override
    public void renew() {
        services = factory.get();
        started.set(false);
    }

    @Override
    public Map<String, CommandHandler> after(Map<String, CommandHandler> groups) {
        Map<String, CommandHandler> all = new LinkedHashMap<>(groups);
        bindings.forEach(binding -> all.replaceAll(binding::decorate));
        if (all.isEmpty()) {
            all.put(MusterNode.DEFAULT_GROUP, CommandHandler.NONE);
        }
        services.handlers().forEach((name, handler) -> {
            if (all.putIfAbsent(name, handler) != null) {
                throw new DeploymentRejectedException(List.of(DeploymentErrors.GROUP_NAME + " group '" + name
                        + "': a service needs this name; rename the group"));
            }
        });
        return all;
    }

    @Override
    public void declare(BeanContainer container) {
        renames = names.check(config);
        renames.ifPresent(RenameCheck::beforeStart);
        container.createInstance().select(ServiceRuntime.class).get().declare(this);
        BeanAccess access = access(container);
        bindings.forEach(binding -> binding.declare(services, access));
        if (services.runs(Service.WORKFLOWS)) {
            services.unwrap(WorkflowModule.class).catalog().endDeclarations();
        }
    }

    @Override
    public void attach(MusterNode node, BeanContainer container) {
        services.unwrap(WorkGate.class).close();
        services.attach(node);
        renames.ifPresent(check -> check.afterStart(node, level -> names.storedTasks(services, level)));
        if (node.config().client()) {
            describeClient();
        }
        container.createInstance().select(ServiceRuntime.class).get().set(services, container);
        if (!node.config().membership().witness()) {
            BeanAccess access = access(container);
            bindings.forEach(binding -> binding.prepare(services, access));
        }
    }

    @Override
    public void listProblems(Supplier<List<String>> messages) {
        MusterNode node = services.node();
        if (!node.config().client()) {
            // The subject keeps messages with one code apart.
            Supplier<List<Problem>> listed = () -> messages.get().stream()
                    .map(message -> ProblemKind.NODE_WARNING.onNode(node.id(), message.split("[ :]", 3)[1], message))
                    .toList();
            services.unwrap(ProblemMonitor.class).add(findings -> findings.addOwn("deployment", listed));
        }
    }

    private synchronized BeanAccess access(BeanContainer container) {
        if (beanAccess == null) {
            beanAccess = new BeanAccess(container, TestDoubles.enabled(config));
        }
        return beanAccess;
    }

    private void describeClient() {
        System.Logger log = System.getLogger("io.muster.cdi");
        List<String> work =
                bindings.stream().flatMap(ServiceBinding::workOfMembers).toList();
        if (!work.isEmpty()) {
            log.log(
                    Level.INFO,
                    ServiceCodes.WORK_DECLARED_ON_CLIENT + " this node is a client, so only the members run "
                            + String.join(", ", work));
        }
        bindings.stream()
                .flatMap(ServiceBinding::limitsOnAClient)
                .forEach(limit -> log.log(
                        Level.WARNING,
                        ServiceCodes.TRANSIENT_CONSUMER_ON_CLIENT + " " + limit
                                + ". Use a durable topic, or run that code on a member"));
    }

    @Override
    public void start(BeanContainer container) {
        if (started.compareAndSet(false, true)
                && !services.node().config().membership().witness()) {
            BeanAccess access = access(container);
            bindings.forEach(binding -> binding.start(services, access));
            services.unwrap(WorkGate.class).open();
        }
    }

    @Override
    public void checkCaller() {
        WorkflowThread.forbid("a replicated bean");
    }

    @Override
    public void checkWorkStart(String write) {
        new TransactionGuard(services.unwrap(Database.class)).check(TransactionGuard.WRITE, "the write " + write);
    }

    @Override
    public void drain() {
        services.drain();
    }

    @Override
    public void stop() {
        services.close();
    }
}
