package io.muster.cdi.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.codes.ConfigCodes;
import io.muster.codes.DeploymentErrors;
import io.muster.codes.DeploymentWarnings;
import io.muster.codes.NodeCodes;
import io.muster.codes.ServiceCodes;
import io.muster.transport.DisconnectReason;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the manual and the sources with the declarations of the error codes and command levels. */
@Tag("slow")
class ErrorCodeTest {
    private static final List<Class<?>> DECLARATIONS = List.of(
            NodeCodes.class, ConfigCodes.class, ServiceCodes.class, DeploymentErrors.class, DeploymentWarnings.class);
    private static final String PROBLEMS = "reference/deployment-problems.md";
    private static final Pattern COMMENT = Pattern.compile("(?m)^\\s*(/?\\*|//).*$");

    @Test
    void theErrorsPageExplainsEachDeclaredCodeOnce() throws Exception {
        List<String> expected = numbers(NodeCodes.class, ConfigCodes.class, ServiceCodes.class);
        Stream.of(DisconnectReason.values()).forEach(reason -> expected.add("%04d".formatted(reason.code())));
        expected.add(number(DeploymentWarnings.JPA_ENTITY));
        expected.sort(null);
        assertEquals(expected, listed("errors.md", "(?:##|\\|) MUSTER-(\\d{4}) "));
    }

    @Test
    void thePageOfDeploymentProblemsListsTheErrorsAndMarksTheWarnings() throws Exception {
        assertEquals(numbers(DeploymentErrors.class), listed(PROBLEMS, "\\| (1\\d{3}) \\|"));
        List<String> warnings = numbers(DeploymentWarnings.class);
        warnings.remove(number(DeploymentWarnings.JPA_ENTITY));
        assertEquals(warnings, listed(PROBLEMS, "\\| (1\\d{3}) W \\|"));
    }

    @Test
    void aCodeHasOneMeaning() throws Exception {
        Set<String> seen = new TreeSet<>();
        List<String> all = numbers(DECLARATIONS.toArray(Class<?>[]::new));
        // Released codes do not change, so 1680 keeps both of its meanings.
        assertEquals(
                List.of("1680"), all.stream().filter(code -> !seen.add(code)).toList());
    }

    @Test
    void everyDeclaredCodeIsUsed() throws IOException {
        Set<String> unused = new TreeSet<>();
        for (Class<?> type : DECLARATIONS) {
            Stream.of(type.getFields()).forEach(field -> unused.add(type.getSimpleName() + "." + field.getName()));
        }
        assertTrue(unused.size() > 300, unused::toString);
        unused.removeAll(find("\\w+(Codes|Errors|Warnings)\\.\\w+").keySet());
        assertEquals(Set.of(), unused);
    }

    @Test
    void noSourceSpellsACodeOrReportsItWithAnotherSeverity() throws IOException {
        assertEquals(Map.of(), find("MUSTER-\\d{4}|warning\\(\\s*DeploymentErrors"));
        assertEquals(Set.of(), find("error\\(\\s*DeploymentWarnings\\.\\w+").keySet());
    }

    @Test
    void noServiceComparesACommandLevelWithANumber() throws IOException {
        assertEquals(Map.of(), find("[lL]evel(\\(\\w*\\))? ([<>]=?|[=!]=) [2-9]\\b|Level\\(\\w+, [2-9]\\b"));
    }

    private static String number(String code) {
        return code.substring("MUSTER-".length());
    }

    private static List<String> numbers(Class<?>... types) throws IllegalAccessException {
        List<String> numbers = new ArrayList<>();
        for (Class<?> type : types) {
            for (Field field : type.getFields()) {
                numbers.add(number((String) field.get(null)));
            }
        }
        numbers.sort(null);
        return numbers;
    }

    private static List<String> listed(String page, String entry) throws IOException {
        String text =
                Files.readString(Checkout.ROOT.resolve("src/site/markdown").resolve(page));
        return Pattern.compile("(?m)^" + entry)
                .matcher(text)
                .results()
                .map(found -> found.group(1))
                .sorted()
                .toList();
    }

    /** Returns each match in the code of the libraries, apart from the declarations, with a file that has it. */
    private static Map<String, Path> find(String regex) throws IOException {
        Pattern pattern = Pattern.compile(regex);
        Map<String, Path> found = new TreeMap<>();
        for (String module :
                List.of("core", "node", "services", "cdi", "cli", "mvstore", "temporal", "serializer-eclipse")) {
            try (Stream<Path> files = Files.walk(Checkout.ROOT.resolve("muster-" + module + "/src/main/java"))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    if (!file.getParent().endsWith("codes")) {
                        String source = COMMENT.matcher(Files.readString(file)).replaceAll("");
                        pattern.matcher(source).results().forEach(match -> found.put(match.group(), file));
                    }
                }
            }
        }
        return found;
    }
}
