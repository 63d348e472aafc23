package io.muster.bytecode;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.net.URLConnection;
import java.net.URLStreamHandler;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Quarkus serves a class that it has rewritten from memory, without a code source. */
class RewrittenClassTest {
    @TempDir
    Path directory;

    record Desk() {}

    private final class Loader extends ClassLoader {
        private final URL inMemory;

        Loader() throws IOException {
            inMemory = URL.of(URI.create("quarkus:" + ClassPath.fileName(Desk.class)), new URLStreamHandler() {
                @Override
                protected URLConnection openConnection(URL url) throws IOException {
                    throw new IOException("not needed");
                }
            });
        }

        Class<?> define(byte[] bytes) {
            return defineClass(Desk.class.getName(), bytes, 0, bytes.length);
        }

        @Override
        public URL getResource(String name) {
            return inMemory;
        }

        @Override
        public Enumeration<URL> getResources(String name) throws IOException {
            return Collections.enumeration(List.of(
                    directory.resolve("test-classes/" + name).toUri().toURL(),
                    directory.resolve("classes/" + name).toUri().toURL()));
        }
    }

    @Test
    void itBelongsToTheDirectoryOfItsOriginal() throws IOException {
        byte[] bytes = Classes.bytes(Desk.class);
        Path file = directory.resolve("classes/" + ClassPath.fileName(Desk.class));
        Files.createDirectories(file.getParent());
        Files.createDirectories(directory.resolve("test-classes/io/muster/bytecode"));
        Files.write(file, bytes);
        assertEquals(
                directory.resolve("classes").toUri().toURL().toString(),
                ClassPath.codeSource(new Loader().define(bytes)));
    }
}
