package io.muster.cdi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.io.File;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks where the public API ends. */
class PublicApiTest {
    @Test
    void noSignatureReachesTheNodeRuntimeOrAnInternalPackage() throws IOException {
        SortedSet<String> types = PublicApi.typesIn(new ClassFileImporter()
                .withImportOption(new ImportOption.DoNotIncludeTests())
                .importPackages("io.muster"));
        assertTrue(types.size() > 300, "only " + types.size() + " types were found");
        assertEquals(
                List.of(),
                types.stream()
                        .filter(name -> name.startsWith("io.muster.node.") || name.contains(".internal."))
                        .toList());
    }

    @Test
    void theRootsNameThePackagesThatAreDocumentedAsPublicApi() throws IOException {
        SortedSet<String> documented = new TreeSet<>();
        try (DirectoryStream<Path> modules = Files.newDirectoryStream(Path.of(".."), "muster-*")) {
            for (Path module : modules) {
                documented.addAll(publicPackages(module.resolve("src/main/java")));
            }
        }
        assertEquals(
                List.copyOf(documented),
                Files.readAllLines(PublicApi.ROOTS).stream()
                        .filter(root -> root.endsWith(".*"))
                        .sorted()
                        .toList());
    }

    private static List<String> publicPackages(Path sources) throws IOException {
        List<String> names = new ArrayList<>();
        try (Stream<Path> files = Files.isDirectory(sources) ? Files.walk(sources) : Stream.empty()) {
            for (Path file :
                    files.filter(each -> each.endsWith("package-info.java")).toList()) {
                if (Files.readString(file).contains("This package is public API")) {
                    names.add(sources.relativize(file.getParent()).toString().replace(File.separatorChar, '.') + ".*");
                }
            }
        }
        return names;
    }
}
