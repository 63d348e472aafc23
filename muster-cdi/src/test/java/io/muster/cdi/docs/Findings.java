package io.muster.cdi.docs;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.cdi.Container;
import io.muster.cdi.Replicated;
import io.muster.cdi.Warnings;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Runs the deployment checks on classes that may inject beans which do not exist. */
final class Findings {
    private Findings() {}

    /** A refused bean. It ends the deployment after all checks, and before the container validates the injections. */
    @Replicated
    public static final class Refused {}

    /** Returns the errors and warnings about the classes in a directory. */
    static List<String> of(Path directory) throws IOException {
        try (URLClassLoader loader =
                        new URLClassLoader(new URL[] {directory.toUri().toURL()}, Findings.class.getClassLoader());
                Stream<Path> files = Files.walk(directory)) {
            List<Class<?>> classes = new ArrayList<>();
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                String name = directory.relativize(file).toString().replace(File.separatorChar, '.');
                classes.add(loader.loadClass(name.substring(0, name.lastIndexOf('.'))));
            }
            return classes.isEmpty() ? List.of() : of(classes);
        } catch (ClassNotFoundException e) {
            throw new IOException(e);
        }
    }

    private static List<String> of(List<Class<?>> classes) {
        Class<?>[] beans =
                Stream.concat(classes.stream(), Stream.of(Refused.class)).toArray(Class<?>[]::new);
        try (Warnings warnings = new Warnings()) {
            String refusal = assertThrows(
                            RuntimeException.class,
                            () -> Container.with(Map.of("muster.queue.partner.rate", "20/s"), beans))
                    .toString();
            assertTrue(refusal.contains("MUSTER-1001 Refused"), refusal);
            return Stream.concat(
                            refusal.lines().filter(line -> line.startsWith("  MUSTER-")),
                            warnings.with("MUSTER-1").stream())
                    // The tests of this module have no serializer for object graphs.
                    .filter(line -> !line.contains(" Refused") && !line.contains("needs a serializer"))
                    .distinct()
                    .toList();
        }
    }
}
