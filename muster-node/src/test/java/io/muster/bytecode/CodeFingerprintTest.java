package io.muster.bytecode;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class CodeFingerprintTest {
    private static final String APPLICATION = """
            class Flow { Rates rates; Object run(Order order) { return Texts.subject() + rates.rate(); } }
            class Texts { static String subject() { return "subject"; } }
            record Order(java.util.List<Line> lines) {}
            record Line(int count) {}
            interface Rates { int rate(); }
            class FixedRates implements Rates { public int rate() { return 19; } }
            class Unrelated { int other() { return 77; } }
            """;

    @TempDir
    Path directory;

    private long fingerprint(String source) throws Exception {
        Path out = Files.createTempDirectory(directory, "build");
        Path file = Files.writeString(out.resolve("Flow.java"), source);
        assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, "-proc:none", file.toString()));
        try (URLClassLoader loader = new URLClassLoader(new URL[] {out.toUri().toURL()})) {
            return CodeFingerprint.of(
                    loader.loadClass("Flow"), List.of(loader.loadClass("FixedRates"), loader.loadClass("Unrelated")));
        }
    }

    @Test
    void changesWithHelpersTypesAndImplementationsButNotWithOtherCode() throws Exception {
        long before = fingerprint(APPLICATION);
        assertEquals(before, fingerprint(APPLICATION.replace("77", "78")));
        assertNotEquals(before, fingerprint(APPLICATION.replace("\"subject\"", "\"title\"")));
        assertNotEquals(before, fingerprint(APPLICATION.replace("int count", "int count, int price")));
        assertNotEquals(before, fingerprint(APPLICATION.replace("19", "21")));
    }
}
