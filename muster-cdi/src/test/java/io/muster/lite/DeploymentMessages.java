package io.muster.lite;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.cdi.Container;
import io.muster.cdi.Warnings;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jboss.weld.lite.extension.translator.LiteExtensionTranslator;

/** Deploys classes under both front ends, and checks the messages. */
final class DeploymentMessages {
    private static final Pattern METHOD = Pattern.compile("\\w+\\.(\\w+)\\([\\w,]*\\)");

    private DeploymentMessages() {}

    /** Asserts that an entry has a text, and names the source line that has {@code code}. */
    static void assertEntry(List<String> found, String start, String text, String code) throws IOException {
        // A member can also be among the further places of a cause.
        String prefix = start.substring(0, start.lastIndexOf(' ') + 1);
        String member = start.substring(prefix.length());
        String entry = Stream.concat(
                        found.stream().filter(line -> line.contains(start)),
                        found.stream().filter(line -> line.contains(prefix) && line.contains(" " + member + "(")))
                .findFirst()
                .orElseThrow(() -> new AssertionError(start + " is not in " + found));
        Matcher place = Pattern.compile("\\((\\w+\\.java):(\\d+)\\)").matcher(entry);
        assertTrue(entry.contains(text) && place.find(entry.indexOf(member)), entry);
        String line = Files.readAllLines(Path.of("src/test/java/io/muster/lite", place.group(1)))
                .get(Integer.parseInt(place.group(2)) - 1);
        assertTrue(line.contains(code), entry + " names " + line);
    }

    /** Asserts that exactly the methods whose names begin with "error" or "warning" are reported, and as that. */
    static List<String> assertNamesHold(Class<?>... classes) {
        List<String> found = deployBoth(classes);
        Set<String> missing = Stream.of(classes)
                .flatMap(type -> Stream.of(type.getMethods()))
                .map(Method::getName)
                .filter(name -> name.matches("(error|warning).*"))
                .collect(Collectors.toCollection(TreeSet::new));
        List<String> wrong = new ArrayList<>();
        for (String entry : found) {
            List<String> names = METHOD.matcher(entry.replaceFirst(": .*?(The same cause|$)", " "))
                    .results()
                    .map(name -> name.group(1))
                    .toList();
            names.forEach(missing::remove);
            if (names.isEmpty() || !names.stream().allMatch(name -> name.startsWith(entry.split(" ", 2)[0]))) {
                wrong.add(entry);
            }
        }
        assertTrue(
                missing.isEmpty() && wrong.isEmpty(),
                () -> "missing: " + missing + ", wrong: " + String.join("\n", wrong));
        return found;
    }

    static List<String> deployBoth(Class<?>... classes) {
        List<String> found = deploy(() -> Container.of(classes));
        Class<LiteExtension.Unskipped> extension = LiteExtension.Unskipped.class;
        assertEquals(
                found,
                deploy(() -> Container.with(
                        Map.of(),
                        weld -> weld.extensions(
                                new LiteExtensionTranslator(List.of(extension), extension.getClassLoader())),
                        classes)));
        return found;
    }

    /** Returns the messages by certainty: a refusal of code that may be safe counts as a "warning". */
    static List<String> deploy(Supplier<Container> start) {
        return effects(start).stream()
                .map(each -> each.contains(". If it is safe, annotate") ? each.replaceFirst("^error", "warning") : each)
                .sorted()
                .toList();
    }

    /** Returns each message that stops the deployment as an "error", and each logged one as a "warning". */
    static List<String> effects(Supplier<Container> start) {
        Set<String> found = new TreeSet<>();
        try (Warnings warnings = new Warnings()) {
            try {
                start.get().close();
            } catch (RuntimeException e) {
                e.toString()
                        .lines()
                        .filter(line -> line.startsWith("  MUSTER-"))
                        .forEach(line -> found.add("error " + line.strip()));
                if (found.isEmpty()) {
                    throw e;
                }
            }
            warnings.with("MUSTER-1").forEach(line -> found.add("warning " + line));
        }
        return List.copyOf(found);
    }
}
