package io.muster.testing.host;

import io.muster.inspect.TestFindings;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.se.SeContainer;
import jakarta.enterprise.inject.se.SeContainerInitializer;
import jakarta.enterprise.inject.spi.Bean;
import jakarta.enterprise.inject.spi.BeanManager;
import jakarta.enterprise.inject.spi.Extension;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.concurrent.Callable;

/**
 * One CDI container on one simulated machine. Each has its own child class loader, because MicroProfile Config keeps
 * one configuration per loader. System properties and environment variables are not visible to it.
 */
final class Application {
    private static final String WELD = "org.jboss.weld.environment.se.Weld";

    private final ClassLoader loader;
    private final Settings settings;
    private final SeContainer container;

    private Application(ClassLoader loader, Settings settings, SeContainer container) {
        this.loader = loader;
        this.settings = settings;
        this.container = container;
    }

    static Application boot(Machine machine, Beans beans, Map<String, String> keys, Extension... extensions) {
        ClassLoader common = Thread.currentThread().getContextClassLoader();
        ClassLoader loader = new ApplicationLoader(common);
        Settings settings = Settings.of(loader, common, keys, beans::isPassedToNode);
        try {
            SeContainer container = within(
                    loader,
                    () -> SimNodeFactory.on(
                            machine::start,
                            () -> initializer(beans, loader)
                                    .addExtensions(extensions)
                                    .addExtensions(new ImplicitInjection())
                                    .initialize()));
            return new Application(loader, settings, container);
        } catch (RuntimeException | Error e) {
            settings.close();
            throw e;
        }
    }

    private static SeContainerInitializer initializer(Beans beans, ClassLoader loader) {
        SeContainerInitializer initializer = container(loader).setClassLoader(loader);
        if (beans.discovery()) {
            return beans.classes().isEmpty()
                    ? initializer
                    : initializer.addBeanClasses(beans.classes().toArray(Class<?>[]::new));
        }
        // With discovery disabled, the container does not load extensions either.
        Extension[] extensions = ServiceLoader.load(Extension.class, loader).stream()
                .map(ServiceLoader.Provider::get)
                .toArray(Extension[]::new);
        return initializer
                .disableDiscovery()
                .addExtensions(extensions)
                .addBeanClasses(beans.classes().toArray(Class<?>[]::new));
    }

    /**
     * Returns a CDI container initializer. Prefers Weld, because Helidon's own allows only one container per process.
     */
    private static SeContainerInitializer container(ClassLoader loader) {
        try {
            Class<?> weld = Class.forName(WELD, true, loader);
            return (SeContainerInitializer) weld.getConstructor().newInstance();
        } catch (ReflectiveOperationException otherContainer) {
            return SeContainerInitializer.newInstance();
        }
    }

    <T> T bean(Class<T> type) {
        Instance<T> found = container.select(type);
        if (found.isUnsatisfied()) {
            throw new IllegalStateException(
                    "the application has no bean of type " + type.getName() + ": list it in" + " @MusterTest(beans = "
                            + type.getSimpleName() + ".class), or put a META-INF/beans.xml beside it");
        }
        BeanManager manager = container.getBeanManager();
        Bean<?> bean = manager.resolve(manager.getBeans(type));
        if (bean != null && bean.getScope() == ApplicationScoped.class) {
            // Instantiate the bean now. Its proxy would otherwise do so lazily, under the test's configuration.
            within(loader, () -> made(manager, bean));
        }
        return within(loader, found::get);
    }

    private static <B> B made(BeanManager manager, Bean<B> bean) {
        return manager.getContext(bean.getScope()).get(bean, manager.createCreationalContext(bean));
    }

    /** Returns what Muster has observed in the application's calls, if that must fail the test. */
    List<String> failures() {
        return container.isRunning()
                ? within(
                        loader,
                        () -> container.select(TestFindings.class).stream()
                                .flatMap(each -> each.failures().stream())
                                .toList())
                : List.of();
    }

    void close() {
        try {
            within(loader, () -> {
                container.close();
                return true;
            });
        } finally {
            settings.close();
        }
    }

    private static <T> T within(ClassLoader loader, Callable<T> work) {
        Thread thread = Thread.currentThread();
        ClassLoader outer = thread.getContextClassLoader();
        thread.setContextClassLoader(loader);
        try {
            return work.call();
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new IllegalStateException("an application failed to start or stop", e);
        } finally {
            thread.setContextClassLoader(outer);
        }
    }
}
