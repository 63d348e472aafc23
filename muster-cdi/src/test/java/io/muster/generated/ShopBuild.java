package io.muster.generated;

import io.muster.MusterNode;
import io.muster.cdi.extension.model.BeanMethod;
import io.muster.cdi.extension.model.Deployment;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.ReplicatedBean;
import io.muster.cdi.extension.replica.BeanCode;
import io.muster.cdi.extension.replica.BeanStateMachine;
import io.muster.cdi.extension.replica.CommandTable;
import io.muster.cdi.extension.replica.EventQueue;
import io.muster.cdi.extension.replica.InjectionTargets;
import io.muster.cdi.extension.replica.ReplicaInstances;
import io.muster.cdi.extension.validation.declarations.DeploymentReader;
import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfigBuilder;
import jakarta.enterprise.inject.spi.AnnotatedType;
import jakarta.enterprise.inject.spi.BeanManager;
import java.io.IOException;
import java.net.URLClassLoader;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.spi.ConfigProviderResolver;
import org.jboss.weld.environment.se.Weld;
import org.jboss.weld.environment.se.WeldContainer;

/** A loaded edition of the shop. Its replicas share one container, because starting one takes most of the time. */
final class ShopBuild implements AutoCloseable {
    private final ShopEdition edition;
    private final URLClassLoader loader;
    private final Config config;
    private final WeldContainer container;
    private final Deployment deployment;
    private final BeanCode code;

    /** The beans of one start of a node, by their names, and their state machine. */
    record Replica(ShopBuild build, Map<String, Object> beans, BeanStateMachine machine) {}

    ShopBuild(ShopEdition edition, URLClassLoader loader) throws ClassNotFoundException {
        this.edition = edition;
        this.loader = loader;
        config = new SmallRyeConfigBuilder()
                .withSources(new PropertiesConfigSource(edition.properties(), "test", 500))
                .withDefaultValue("muster.preset", "testing")
                .build();
        ConfigProviderResolver.instance().registerConfig(config, loader);
        container = new Weld(UUID.randomUUID().toString())
                .disableDiscovery()
                .skipShutdownHook()
                .property("org.jboss.weld.bootstrap.concurrentDeployment", false)
                .property("org.jboss.weld.bootstrap.preloaderThreadPoolSize", 0)
                .addBeanClasses(load("Duty"), load("Surcharge"), load("Opening"))
                .initialize();
        BeanManager manager = container.getBeanManager();
        List<AnnotatedType<?>> types =
                List.of(manager.createAnnotatedType(load("Till")), manager.createAnnotatedType(load("Stock")));
        deployment = new DeploymentReader(manager, config, new Problems())
                .read(types, List.of())
                .orElseThrow();
        code = withConfig(() -> new BeanCode(deployment.beans(), manager));
    }

    private Class<?> load(String name) throws ClassNotFoundException {
        return loader.loadClass("shop." + name);
    }

    private <T> T withConfig(Supplier<T> work) {
        ClassLoader outer = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(loader);
        try {
            return work.get();
        } finally {
            Thread.currentThread().setContextClassLoader(outer);
        }
    }

    ShopEdition edition() {
        return edition;
    }

    Replica newReplica() {
        return withConfig(() -> {
            BeanManager manager = container.getBeanManager();
            List<ReplicatedBean<?>> beans = deployment.beans();
            ReplicaInstances plain =
                    new ReplicaInstances(beans, manager, InjectionTargets.of(() -> manager), deployment.byClass());
            plain.inject();
            EventQueue events = new EventQueue(MusterNode.DEFAULT_GROUP, false, event -> {});
            return new Replica(
                    this,
                    beans.stream().collect(Collectors.toMap(ReplicatedBean::name, plain::of)),
                    new BeanStateMachine(
                            plain, new CommandTable(MusterNode.DEFAULT_GROUP, beans), beans, plain, events, code));
        });
    }

    byte[] command(String name, Object... arguments) {
        for (ReplicatedBean<?> bean : deployment.beans()) {
            for (BeanMethod method : bean.methods()) {
                if (method instanceof BeanMethod.WriteMethod write && write.id().startsWith(name + "(")) {
                    return CommandTable.encode(bean, write, write.id(), arguments);
                }
            }
        }
        throw new IllegalArgumentException("no write " + name);
    }

    @Override
    public void close() throws IOException {
        container.close();
        ConfigProviderResolver.instance().releaseConfig(config);
        loader.close();
    }
}
