package io.muster.bench;

import io.muster.cdi.extension.MusterExtension;
import io.muster.cdi.service.ServiceRuntime;
import io.muster.testing.proxy.FreePort;
import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.spi.ConfigProviderResolver;
import org.jboss.weld.environment.se.Weld;
import org.jboss.weld.environment.se.WeldContainer;

/** Three nodes in this process, each in a Weld container of its own, with logs on disk. */
final class BeanCluster implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final List<FreePort> ports =
            Stream.generate(FreePort::lease).limit(3).toList();
    private final List<WeldContainer> containers = new ArrayList<>();

    BeanCluster(Path directory, Class<?>... beans) {
        String peers = IntStream.range(0, 3)
                .mapToObj(i -> "n" + i + "=127.0.0.1:" + ports.get(i).number())
                .collect(Collectors.joining(","));
        for (int i = 0; i < 3; i++) {
            containers.add(start(
                    Map.of(
                            "muster.node.id",
                            "n" + i,
                            "muster.node.host",
                            "127.0.0.1",
                            "muster.peers",
                            peers,
                            "muster.tls.mode",
                            "off",
                            "muster.data.dir",
                            directory.resolve("n" + i).toString()),
                    beans));
        }
    }

    /** MicroProfile Config keeps one configuration for each class loader. */
    static WeldContainer start(Map<String, String> properties, Class<?>[] beans) {
        Thread thread = Thread.currentThread();
        ClassLoader outer = thread.getContextClassLoader();
        ClassLoader loader = new URLClassLoader(new URL[0], outer);
        ConfigProviderResolver.instance()
                .registerConfig(
                        new SmallRyeConfigBuilder()
                                .withSources(new PropertiesConfigSource(properties, "benchmark", 500))
                                .build(),
                        loader);
        thread.setContextClassLoader(loader);
        try {
            return new Weld(UUID.randomUUID().toString())
                    .disableDiscovery()
                    .skipShutdownHook()
                    .addExtension(new MusterExtension())
                    .addBeanClasses(beans)
                    .initialize();
        } finally {
            thread.setContextClassLoader(outer);
        }
    }

    /** Returns a bean of each node. */
    <T> List<T> all(Class<T> type) {
        return containers.stream()
                .map(container -> container.select(type).get())
                .toList();
    }

    /** Returns a bean of the node that leads a group. */
    <T> T onLeader(String group, Class<T> type) {
        String leader = all(ServiceRuntime.class).getFirst().services().node().awaitLeader(group, TIMEOUT);
        return all(type).get(Integer.parseInt(leader.substring(1)));
    }

    @Override
    public void close() {
        containers.parallelStream().forEach(WeldContainer::close);
        ports.forEach(FreePort::close);
    }
}
