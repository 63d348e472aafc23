package io.muster.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ConfigLayersTest {
    private static final Pattern ENTRY_POINT =
            Pattern.compile("MusterConfig\\.read\\(|ConfigKeys\\.[a-z]\\w*\\(|NodeFactory");

    @Test
    void theClassesFormNoCycleAndDoNotCallBackIntoTheApi() throws IOException {
        Map<String, String> code = new TreeMap<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(Path.of("src/main/java/io/muster/config"))) {
            for (Path file : files) {
                String name = file.getFileName().toString().replace(".java", "");
                code.put(name, Files.readString(file).replaceAll("(?s)/\\*\\*.*?\\*/|\\s// [^\\n]*", ""));
            }
        }
        assertTrue(code.containsKey("ConfigReader"));
        code.forEach((name, text) -> assertTrue(!ENTRY_POINT.matcher(text).find(), name + " calls the API"));
        // Each round removes the classes that use none of the remaining ones.
        for (int round = code.size(); round > 0; round--) {
            Set<String> names = Set.copyOf(code.keySet());
            code.entrySet()
                    .removeIf(file -> names.stream()
                            .noneMatch(other -> !other.equals(file.getKey())
                                    && Pattern.compile("\\b" + other + "\\b")
                                            .matcher(file.getValue())
                                            .find()));
        }
        assertEquals(Set.of(), code.keySet(), "classes in or above a cycle");
    }
}
