package io.muster.bytecode;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class ParameterNamesTest {
    @ParameterizedTest
    @CsvSource({"-g,id sku", "-parameters,id sku", "-g:none,arg0 arg1"})
    void theNamesComeFromWhatTheCompilerHasKept(String flag, String names, @TempDir Path directory) throws Exception {
        Path source = Files.writeString(
                directory.resolve("Stock.java"),
                "class Stock { void take(long id, String sku) { try { sku.length(); } catch (Error e) {} } }");
        assertEquals(
                0, ToolProvider.getSystemJavaCompiler().run(null, null, null, flag, "-proc:none", source.toString()));
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {directory.toUri().toURL()})) {
            Method method = loader.loadClass("Stock").getDeclaredMethod("take", long.class, String.class);
            assertEquals(names, String.join(" ", ParameterNames.of(method)));
        }
    }
}
