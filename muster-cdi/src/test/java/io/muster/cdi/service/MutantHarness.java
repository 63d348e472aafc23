package io.muster.cdi.service;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;

/**
 * Loads the harness of the mutants from the tests of {@code muster-testing}. This module runs it because its class path
 * has all the mutated code.
 */
final class MutantHarness implements AutoCloseable {
    private final URLClassLoader loader;

    MutantHarness() {
        Path classes = Path.of("../muster-testing/target/test-classes");
        assertTrue(Files.isDirectory(classes), classes + " is missing: build the modules before this one as well");
        try {
            loader = new URLClassLoader(
                    "tests", new URL[] {classes.toUri().toURL()}, MutantHarness.class.getClassLoader());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Constructs the class of the harness that has the given simple name, and returns its tests. */
    Stream<DynamicTest> testsOf(String name, Object... arguments) throws Exception {
        Class<?> factory = loader.loadClass("io.muster.testing.mutants." + name);
        Callable<?> tests = (Callable<?>) factory.getConstructors()[0].newInstance(arguments);
        return ((Stream<?>) tests.call()).map(DynamicTest.class::cast);
    }

    @Override
    public void close() throws IOException {
        loader.close();
    }
}
