package io.muster.bytecode;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.JarOutputStream;
import java.util.zip.ZipEntry;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.opentest4j.IncompleteExecutionException;
import org.opentest4j.TestAbortedException;

class ClassesTest {
    @ParameterizedTest
    @CsvSource({
        "shop.orders, shop",
        "com.acme.shop, com.acme",
        "io.github.ann.shop, io.github.ann",
        "org.apache.commons.lang3, org.apache.commons",
        "uk.co.acme.shop, uk.co.acme",
        "app, app"
    })
    void theRootPackageStandsForOneAuthor(String name, String root) {
        assertEquals(root, Classes.rootPackage(name));
    }

    @Test
    void classesOfAnotherJarAreNotTheApplication() {
        assertTrue(Classes.sameApplication(ClassFileTest.class, ClassesTest.class));
        assertFalse(Classes.sameApplication(Classes.class, ClassesTest.class));
    }

    @Test
    void aLibraryInAnUberJarIsNotTheApplication(@TempDir Path directory) throws Exception {
        Path jar = directory.resolve("uber.jar");
        List<Class<?>> merged = List.of(
                Classes.class,
                Hashes.class,
                TestAbortedException.class,
                IncompleteExecutionException.class,
                ClassPath.class,
                Class.forName(ClassPath.class.getName() + "$1"));
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar))) {
            for (Class<?> type : merged) {
                out.putNextEntry(new ZipEntry(type.getName().replace('.', '/') + ".class"));
                out.write(Classes.bytes(type));
            }
        }
        try (URLClassLoader loader = new URLClassLoader(new URL[] {jar.toUri().toURL()}, null)) {
            Method same =
                    loader.loadClass(Classes.class.getName()).getMethod("sameApplication", Class.class, Class.class);
            Class<?> own = loader.loadClass(merged.get(2).getName());
            assertEquals(true, same.invoke(null, loader.loadClass(merged.get(3).getName()), own));
            assertEquals(false, same.invoke(null, loader.loadClass(Hashes.class.getName()), own));
        }
    }
}
