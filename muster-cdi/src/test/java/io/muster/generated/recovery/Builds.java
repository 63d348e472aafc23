package io.muster.generated.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.cdi.extension.model.Deployment;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.replica.BeanCode;
import io.muster.cdi.extension.validation.declarations.DeploymentReader;
import io.smallrye.config.SmallRyeConfigBuilder;
import jakarta.enterprise.inject.spi.BeanManager;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiFunction;
import javax.tools.ToolProvider;
import org.eclipse.microprofile.config.Config;
import org.jboss.weld.environment.se.Weld;
import org.jboss.weld.environment.se.WeldContainer;

/** Compiles and deploys each edition once. */
final class Builds implements AutoCloseable {
    private final Path directory;
    private final Map<Edition, Build> builds = new HashMap<>();
    private final List<URLClassLoader> loaders = new ArrayList<>();
    private final Config config = new SmallRyeConfigBuilder()
            .withDefaultValue("muster.preset", "testing")
            .build();
    private final List<WeldContainer> containers = new ArrayList<>();

    /** Weld does not start without a bean. */
    static class AnyBean {}

    Builds(Path directory) {
        this.directory = directory;
    }

    Build of(Edition edition) {
        return builds.computeIfAbsent(edition, missing -> {
            try {
                return deploy(edition, compile(edition));
            } catch (IOException | ReflectiveOperationException e) {
                throw new IllegalStateException("cannot build " + edition, e);
            }
        });
    }

    private ClassLoader compile(Edition edition) throws IOException {
        Path classes = Files.createTempDirectory(directory, "build");
        Path source = Files.writeString(directory.resolve("Desk.java"), edition.source());
        String[] options = {"-g", "-parameters", "-proc:none", "-d", classes.toString(), source.toString()};
        assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, options), edition::source);
        loaders.add(new URLClassLoader(
                new URL[] {classes.toUri().toURL()}, getClass().getClassLoader()));
        return loaders.getLast();
    }

    @SuppressWarnings("unchecked") // the type of the generated caller
    private Build deploy(Edition edition, ClassLoader loader) throws ReflectiveOperationException {
        // A container knows only one class of each name.
        containers.add(new Weld(UUID.randomUUID().toString())
                .disableDiscovery()
                .skipShutdownHook()
                .property("org.jboss.weld.bootstrap.concurrentDeployment", false)
                .property("org.jboss.weld.bootstrap.preloaderThreadPoolSize", 0)
                .addBeanClass(AnyBean.class)
                .initialize());
        BeanManager manager = containers.getLast().getBeanManager();
        Problems problems = new Problems();
        Optional<Deployment> deployment = new DeploymentReader(manager, config, problems)
                .read(List.of(manager.createAnnotatedType(loader.loadClass("desk.Desk"))), List.of());
        assertEquals(Optional.empty(), problems.rejection(), edition::toString);
        Constructor<?> constructor = loader.loadClass("desk.Caller").getDeclaredConstructor();
        constructor.setAccessible(true);
        var caller = (BiFunction<String, String, Object>) constructor.newInstance();
        Deployment found = deployment.orElseThrow();
        return new Build(edition, manager, found, new BeanCode(found.beans(), manager), caller);
    }

    @Override
    public void close() throws IOException {
        containers.forEach(WeldContainer::close);
        for (URLClassLoader loader : loaders) {
            loader.close();
        }
    }
}
