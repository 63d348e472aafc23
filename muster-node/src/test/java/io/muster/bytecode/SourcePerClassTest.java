package io.muster.bytecode;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.CodeSigner;
import java.security.CodeSource;
import java.security.ProtectionDomain;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Payara names the class file itself as the code source of a class. */
class SourcePerClassTest {
    @TempDir
    Path directory;

    /** The walk meets {@link Library} before {@link Part}, unless only the latter counts as own. */
    record Root(Library library, Part part) {}

    record Library() {}

    record Part() {}

    private final class Loader extends ClassLoader {
        Loader() {
            super(SourcePerClassTest.class.getClassLoader());
        }

        Class<?> define(Class<?> type, String folder, boolean perClass) throws IOException {
            byte[] bytes = Objects.requireNonNull(Classes.bytes(type));
            Path file = directory.resolve(folder).resolve(ClassPath.fileName(type));
            Files.createDirectories(file.getParent());
            Files.write(file, bytes);
            URL url = (perClass ? file : directory.resolve(folder)).toUri().toURL();
            var domain = new ProtectionDomain(new CodeSource(url, (CodeSigner[]) null), null);
            return defineClass(type.getName(), bytes, 0, bytes.length, domain);
        }
    }

    private Class<?> root(String folderOfPart, boolean perClass) throws IOException {
        Loader loader = new Loader();
        loader.define(Part.class, folderOfPart, perClass);
        return loader.define(Root.class, "classes", perClass);
    }

    @Test
    void theBuildOfAClassIsItsDirectory() throws IOException {
        assertEquals(CodeSources.hash(root("classes", false)), CodeSources.hash(root("classes", true)));
    }

    @Test
    void storedFingerprintsStillCountTheOtherClassesAsLibraries() throws IOException {
        Class<?> apart = root("library", false);
        Class<?> perClass = root("classes", true);
        assertEquals(CodeFingerprint.of(apart, List.of()), CodeFingerprint.of(perClass, List.of()));
        assertEquals(
                CodeFingerprint.of(List.of(apart), List.of(), Map.of()),
                CodeFingerprint.of(List.of(perClass), List.of(), Map.of()));
    }
}
