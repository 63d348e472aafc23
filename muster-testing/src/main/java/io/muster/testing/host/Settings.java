package io.muster.testing.host;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.Collections;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.spi.ConfigProviderResolver;
import org.eclipse.microprofile.config.spi.ConfigSource;
import org.jspecify.annotations.Nullable;

/**
 * The MicroProfile Config of one class loader: the configuration files on the class path, overridden by the test's
 * values. System properties and environment variables are excluded.
 */
public final class Settings implements AutoCloseable {
    private static final String FILE = "META-INF/microprofile-config.properties";
    private static final int ABOVE_ALL = 10_000;

    private final Config config;
    private final Runnable afterwards;

    private Settings(Config config, Runnable afterwards) {
        this.config = config;
        this.afterwards = afterwards;
    }

    /**
     * Installs a MicroProfile Config for code that the test runs outside the simulated nodes. A configuration is
     * registered per class loader, and other tests share the usual loader. The test thread therefore gets its own
     * context class loader until the returned object is closed.
     */
    public static Settings ofTest(Map<String, String> keys) {
        Thread test = Thread.currentThread();
        ClassLoader common = test.getContextClassLoader();
        ClassLoader own = new URLClassLoader(new URL[0], common);
        Config config = register(own, common, keys, _ -> true);
        test.setContextClassLoader(own);
        return new Settings(config, () -> test.setContextClassLoader(common));
    }

    /**
     * Registers a MicroProfile Config for {@code loader}, built from the configuration files on the class path and the
     * given overrides.
     *
     * @param common the class loader that finds the configuration files
     * @param keys values that override the files
     * @param applies selects the keys of those files that apply to the application
     */
    static Settings of(ClassLoader loader, ClassLoader common, Map<String, String> keys, Predicate<String> applies) {
        return new Settings(register(loader, common, keys, applies), () -> {});
    }

    private static Config register(
            ClassLoader loader, ClassLoader common, Map<String, String> keys, Predicate<String> applies) {
        Map<String, String> values = files(common);
        values.keySet().removeIf(applies.negate());
        values.putAll(keys);
        ConfigProviderResolver configs = ConfigProviderResolver.instance();
        Config config = configs.getBuilder()
                .forClassLoader(loader)
                .addDiscoveredConverters()
                .withSources(new Values(values))
                .build();
        configs.registerConfig(config, loader);
        return config;
    }

    /**
     * Returns the merged properties of all MicroProfile Config files on the class path. The first file that sets a
     * property wins, so test resources take precedence.
     */
    private static Map<String, String> files(ClassLoader loader) {
        Map<String, String> values = new TreeMap<>();
        try {
            for (URL file : Collections.list(loader.getResources(FILE))) {
                Properties read = new Properties();
                try (InputStream in = file.openStream()) {
                    read.load(in);
                }
                read.stringPropertyNames().forEach(name -> values.putIfAbsent(name, read.getProperty(name)));
            }
            return values;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the " + FILE + " of the class path", e);
        }
    }

    @Override
    public void close() {
        ConfigProviderResolver.instance().releaseConfig(config);
        afterwards.run();
    }

    private record Values(Map<String, String> values) implements ConfigSource {
        @Override
        public Set<String> getPropertyNames() {
            return values.keySet();
        }

        @Override
        public int getOrdinal() {
            return ABOVE_ALL;
        }

        @Override
        public @Nullable String getValue(String name) {
            return values.get(name);
        }

        @Override
        public String getName() {
            return "@MusterTest";
        }
    }
}
