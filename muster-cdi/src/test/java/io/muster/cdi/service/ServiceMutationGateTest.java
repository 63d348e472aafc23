package io.muster.cdi.service;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * Requires each mutant of the services and of CDI to fail the test that it names. The harness and the mutants are among
 * the tests of {@code muster-testing}; this module runs them because its class path has all the mutated code. {@code
 * -Dmuster.mutant=MS1,MS2} selects mutants.
 */
@Tag("deep")
class ServiceMutationGateTest {
    @AutoClose
    private final URLClassLoader otherTests;

    ServiceMutationGateTest() throws IOException {
        URL[] classes = {testClassesOf("muster-testing"), testClassesOf("muster-services")};
        otherTests = new URLClassLoader("tests", classes, ServiceMutationGateTest.class.getClassLoader());
    }

    private static URL testClassesOf(String module) throws IOException {
        Path classes = Path.of("..", module, "target", "test-classes");
        assertTrue(Files.isDirectory(classes), classes + " is missing: build the modules before this one as well");
        return classes.toUri().toURL();
    }

    /** Returns which half of the mutants this class runs. {@link SecondServiceMutationGateTest} runs the other. */
    int half() {
        return 0;
    }

    @TestFactory
    Stream<DynamicTest> everyMutantFailsItsTest() throws Exception {
        Callable<?> mutants = (Callable<?>) otherTests
                .loadClass("io.muster.testing.mutants.ServiceMutants")
                .getConstructor(int.class)
                .newInstance(half());
        return ((List<?>) mutants.call()).stream().map(DynamicTest.class::cast);
    }
}
