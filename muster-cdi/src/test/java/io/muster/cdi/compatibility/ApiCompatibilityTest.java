package io.muster.cdi.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * Compares the public API with the signatures of the last release. {@code -Dmuster.api.record=true} adds the current
 * signatures to the file at a release; it never removes one.
 */
class ApiCompatibilityTest {
    private static final Path ROOTS = Path.of("../config/api/roots.txt");
    private static final Path RELEASED = Path.of("../config/api/released.txt");

    @Test
    void everyReleasedSignatureStillExists() throws IOException {
        List<String> released = Files.readAllLines(RELEASED);
        SortedSet<String> current = ApiSignatures.of(roots());
        assertEquals(List.of(), ApiSignatures.breaks(released, current));
        if (Boolean.getBoolean("muster.api.record")) {
            Files.write(RELEASED, current);
        }
        assertTrue(released.size() > 1_000, "signatures in " + RELEASED + ": " + released.size());
    }

    @Test
    void noSignatureReachesTheNodeRuntime() throws IOException {
        assertEquals(
                List.of(),
                ApiSignatures.of(roots()).stream()
                        .filter(line -> line.startsWith("io.muster.node."))
                        .toList());
    }

    @Test
    void aRemovedMethodAndANewAbstractMethodAreBreaks() {
        List<String> released = List.of("T is extensible", "T method void a()", "T requires a()");
        assertEquals(
                List.of("removed or changed: T method void a()"),
                ApiSignatures.breaks(released, Set.of("T is extensible")));
        Set<String> grown = new TreeSet<>(released);
        grown.add("T method void b()");
        assertEquals(List.of(), ApiSignatures.breaks(released, grown));
        grown.add("T requires b()");
        assertEquals(
                List.of("new abstract member, give it a default: T requires b()"),
                ApiSignatures.breaks(released, grown));
    }

    private static List<Class<?>> roots() throws IOException {
        List<String> roots = Files.readAllLines(ROOTS);
        List<Class<?>> types = new ArrayList<>();
        for (JavaClass type : new ClassFileImporter()
                .withImportOption(new ImportOption.DoNotIncludeTests())
                .importPackages("io.muster")) {
            if (type.isTopLevelClass()
                    && (roots.contains(type.getName()) || roots.contains(type.getPackageName() + ".*"))) {
                types.add(ApiSignatures.load(type.getName()));
            }
        }
        return types;
    }
}
