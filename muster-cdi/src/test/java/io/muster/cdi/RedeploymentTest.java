package io.muster.cdi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.muster.MusterNode;
import io.muster.service.collection.ReplicatedCollections;
import io.muster.service.collection.ReplicatedMap;
import io.muster.service.job.Jobs;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.Workflows;
import io.muster.testing.process.Await;
import io.muster.testing.scale.Timeouts;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.io.File;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jboss.weld.environment.se.Weld;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Deploys an application that contains Muster again and again, as a server does that keeps running. */
@Tag("slow")
class RedeploymentTest {
    private static final Duration LIMIT = Timeouts.seconds(30);

    /** A value class that the server provides. */
    public record Price(String item, long cents, List<String> tags) {}

    @Replicated
    public static class Prices {
        private final Map<String, Price> all = new HashMap<>();

        @Write(rollback = true)
        public void put(Price price) {
            all.put(price.item(), price);
            if (price.cents() < 0) {
                throw new IllegalArgumentException("negative");
            }
        }

        public Price get(String item) {
            return all.get(item);
        }
    }

    @ApplicationScoped
    public static class Mailer {
        @Job
        public void send(Price price) {}

        @Activity
        public Price check(Price price) {
            return price;
        }
    }

    @Workflow
    public static class Review implements WorkflowCode<Price, Price> {
        @Inject
        Mailer mailer;

        @Override
        public Price run(Price price, WorkflowContext wf) {
            return mailer.check(price);
        }
    }

    /** Runs in a class loader of its own, on the thread of the test. */
    public static final class Application implements Consumer<Path> {
        @Override
        public void accept(Path data) {
            Price price = new Price("tea", 450, List.of("hot"));
            Map<String, String> properties =
                    Map.of("muster.data.dir", data.toString(), "muster.shards", "1", "muster.services", "collections");
            try (Container container =
                    Container.with(properties, Weld::skipShutdownHook, Prices.class, Mailer.class, Review.class)) {
                Prices prices = container.get(Prices.class);
                prices.put(price);
                assertThrows(IllegalArgumentException.class, () -> prices.put(new Price("tea", -1, List.of())));
                assertEquals(price, prices.get("tea"));
                ReplicatedMap<String, Price> map =
                        container.get(ReplicatedCollections.class).map("prices", String.class, Price.class);
                assertEquals(price, map.get("tea", _ -> price, LIMIT));
                String key = UUID.randomUUID().toString();
                container.get(Jobs.class).of(Mailer::send).enqueue(price).join(LIMIT);
                assertEquals(
                        price,
                        container
                                .get(Workflows.class)
                                .start(Review.class, key, price)
                                .join(LIMIT));
                container.get(Cluster.class).administration().snapshot(MusterNode.DEFAULT_GROUP, LIMIT);
            } catch (InterruptedException | TimeoutException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    /** Has the classes of the JDK, and {@link Price}. */
    private static final class Server extends ClassLoader {
        Server() {
            super(getPlatformClassLoader());
        }

        @Override
        protected Class<?> findClass(String name) throws ClassNotFoundException {
            return name.equals(Price.class.getName()) ? Price.class : super.findClass(name);
        }
    }

    @SuppressWarnings("unchecked")
    private static WeakReference<ClassLoader> deploy(Path data) throws Exception {
        List<URL> path = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            path.add(Path.of(entry).toUri().toURL());
        }
        ClassLoader outer = Thread.currentThread().getContextClassLoader();
        try (URLClassLoader loader = new URLClassLoader(path.toArray(URL[]::new), new Server())) {
            Thread.currentThread().setContextClassLoader(loader);
            Object application = loader.loadClass(Application.class.getName())
                    .getConstructor()
                    .newInstance();
            ((Consumer<Path>) application).accept(data);
            return new WeakReference<>(loader);
        } finally {
            Thread.currentThread().setContextClassLoader(outer);
        }
    }

    @Test
    void noClassLoaderStays(@TempDir Path data) throws Exception {
        List<WeakReference<ClassLoader>> loaders = new ArrayList<>();
        for (int left = Boolean.getBoolean("muster.deep") ? 10 : 2; left > 0; left--) {
            loaders.add(deploy(data));
        }
        Await.until("the earlier class loaders are collected", LIMIT, () -> {
            System.gc();
            return loaders.subList(0, loaders.size() - 1).stream().allMatch(loader -> loader.refersTo(null));
        });
        // The JDK softly remembers the last record class whose equals() it has linked.
        Await.until("the last class loader is collected", LIMIT, () -> {
            assertThrows(OutOfMemoryError.class, RedeploymentTest::clearSoftReferences);
            return loaders.getLast().refersTo(null);
        });
    }

    /** Asks for more than the heap has. The JVM clears all soft references before it refuses. */
    private static long[] clearSoftReferences() {
        return new long[Math.toIntExact(Runtime.getRuntime().maxMemory() / Long.BYTES)];
    }
}
