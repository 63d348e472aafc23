package io.muster.cdi.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import javax.tools.ToolProvider;

/**
 * Writes the archive that {@link OldCrashesTest} opens. Run it in the module's directory with the classes of a release,
 * and with the new directory under {@code directories/} as its argument.
 *
 * <p>The archive includes the program's class files, because another compiler may make other code of its sources.
 */
public final class CrashRecorder {
    private static final String SOURCES = "src/test/resources/programs";

    private CrashRecorder() {}

    /** Writes the archive into the directory that the argument names. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        Path root = Files.createTempDirectory("muster-recording");
        Path classes = root.resolve("classes");
        compile("killed/Main.java", classes);
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String classPath = classes + File.pathSeparator + System.getProperty("java.class.path");
        Process process = new ProcessBuilder(java, "-cp", classPath, "killed.Main", root.toString())
                .inheritIO()
                .start();
        try {
            assertTrue(
                    process.waitFor(1, TimeUnit.MINUTES) && process.exitValue() == 0,
                    "the program halts with a snapshot and later writes");
        } finally {
            process.destroyForcibly();
        }
        Archives.pack(root, Path.of(arguments[0], "killed.zip"));
    }

    /** Compiles a source file of a program, and those that it uses. */
    static void compile(String source, Path classes) {
        String file = SOURCES + "/" + source;
        String[] options = {
            "--release", "21", "-g", "-proc:none", "-sourcepath", SOURCES, "-d", classes.toString(), file
        };
        assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, options));
    }
}
