package io.muster.testing.mutants;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks {@code service-mutants.txt} against the sources in every build. It compiles and runs nothing. */
class ServiceMutantsTest {
    private static final List<String> MODULES = List.of("muster-services", "muster-cdi");

    @Test
    void theTokensThatEachPlantedBugReplacesStillExist() throws IOException {
        assertAll(ServiceMutants.catalogue().stream()
                .map(mutant -> () -> assertFalse(mutant.sources().isEmpty(), mutant.id())));
    }

    @Test
    void everyPlantedBugNamesExactlyOneExistingTestThatShouldDetectIt() throws IOException {
        assertAll(ServiceMutants.catalogue().stream()
                .map(mutant -> () -> assertTrue(
                        mutant.tests().size() == 1 && exists(mutant.tests().getFirst()),
                        mutant.id() + " names " + mutant.tests() + " in service-mutants.txt: name one CLASS#METHOD"
                                + " that is declared or inherited in the tests of " + MODULES
                                + ", and that has no parameters or lists their types")));
    }

    private static boolean exists(String test) throws IOException {
        String[] parts = test.split("[#(]", -1);
        // A name alone selects only a method without parameters, and so no parameterized test.
        return parts.length > 1 && declares(parts[0], parts[1] + (parts.length > 2 ? "(" : "()"));
    }

    private static boolean declares(String type, String method) throws IOException {
        for (String module : MODULES) {
            Path file = Path.of("..", module, "src/test/java", type.replace('.', '/') + ".java");
            if (Files.exists(file)) {
                String source = Files.readString(file);
                return source.contains("void " + method) || inherits(type, source, method);
            }
        }
        return false;
    }

    private static boolean inherits(String type, String source, String method) throws IOException {
        Matcher parent =
                Pattern.compile("(?m)^[a-z ]*class \\w+ extends (\\w+)").matcher(source);
        if (!parent.find()) {
            return false;
        }
        Matcher imported =
                Pattern.compile("import ([\\w.]+\\." + parent.group(1) + ");").matcher(source);
        String samePackage = type.substring(0, type.lastIndexOf('.') + 1) + parent.group(1);
        return declares(imported.find() ? imported.group(1) : samePackage, method);
    }
}
