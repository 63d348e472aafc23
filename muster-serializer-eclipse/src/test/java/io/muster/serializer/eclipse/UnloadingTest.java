package io.muster.serializer.eclipse;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.ObjectGraph;
import io.muster.spi.GraphSerializer;
import io.muster.testing.process.Await;
import io.muster.testing.scale.Timeouts;
import java.io.File;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The codec leaves nothing in the classes and threads of a server, which outlive an application. */
@Tag("slow")
class UnloadingTest {
    /** A value class that the server provides. */
    public record Price(String item, long cents) {}

    /** Runs in a class loader of its own, on the thread of the test. */
    public static final class Application implements Callable<Object> {
        @ObjectGraph
        List<Price> field = new ArrayList<>(List.of(new Price("tea", 450)));

        @Override
        public Object call() throws NoSuchFieldException {
            GraphSerializer.Codec codec = GraphCodecTest.codec(Application.class);
            Object copy = codec.decode(codec.encode(field));
            assertEquals(codec.digest(field), codec.digest(copy));
            return copy;
        }
    }

    private static WeakReference<ClassLoader> deploy() throws Exception {
        List<URL> path = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            path.add(Path.of(entry).toUri().toURL());
        }
        ClassLoader server = new ClassLoader(ClassLoader.getPlatformClassLoader()) {
            @Override
            protected Class<?> findClass(String name) throws ClassNotFoundException {
                return name.equals(Price.class.getName()) ? Price.class : super.findClass(name);
            }
        };
        try (URLClassLoader loader = new URLClassLoader(path.toArray(URL[]::new), server)) {
            Object application = loader.loadClass(Application.class.getName())
                    .getConstructor()
                    .newInstance();
            assertEquals(List.of(new Price("tea", 450)), ((Callable<?>) application).call());
            return new WeakReference<>(loader);
        }
    }

    @Test
    void noClassLoaderStays() throws Exception {
        WeakReference<ClassLoader> loader = deploy();
        Await.until("the class loader is collected", Timeouts.seconds(30), () -> {
            System.gc();
            return loader.refersTo(null);
        });
    }
}
