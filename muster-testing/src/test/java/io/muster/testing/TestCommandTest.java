package io.muster.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class TestCommandTest {
    @Test
    void theRerunCommandNamesTheCallingTest() {
        String line = "mvn test -Dsurefire.failIfNoSpecifiedTests=false"
                + " '-Dtest=TestCommandTest#theRerunCommandNamesTheCallingTest'";
        Supplier<String> deeper = TestCommand::ofCaller;
        assertEquals(line, TestCommand.ofCaller());
        assertEquals(line, deeper.get());
    }
}
