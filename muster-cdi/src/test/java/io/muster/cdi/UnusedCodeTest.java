package io.muster.cdi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Finds the internal methods of a user's four jars that neither other code nor a test calls. */
@Tag("slow")
class UnusedCodeTest {
    private static final Path ROOT = Path.of("..");
    private static final List<String> JARS = List.of("core", "node", "services", "cdi");

    /** These modules may not have been compiled yet, so their sources are searched for the name of a method. */
    private static final List<String> LATER = List.of("cli", "mvstore", "temporal", "serializer-eclipse", "bench");

    private static final Set<String> CALLED_BY_THE_JDK = Set.of("main", "values", "valueOf", "readResolve");

    @Test
    void everyInternalMethodHasACaller() throws IOException {
        JavaClasses all = new ClassFileImporter()
                .importPaths(Stream.concat(JARS.stream(), Stream.of("testing"))
                        .flatMap(module -> Stream.of("classes", "test-classes")
                                .map(kind -> ROOT.resolve("muster-" + module + "/target/" + kind)))
                        .toList());
        Set<String> api =
                PublicApi.typesIn(all.that(DescribedPredicate.describe("in a jar", UnusedCodeTest::isInAJar)));
        List<String> later = laterSources();
        List<JavaMethod> internal = all.stream()
                .filter(type -> isInAJar(type) && !api.contains(type.getName()))
                .flatMap(type -> type.getMethods().stream())
                .toList();
        assertTrue(internal.size() > 5_000, "only " + internal.size() + " methods were found");
        Set<String> unused = internal.stream()
                .filter(method -> method.getAccessesToSelf().isEmpty() && !isCalledIndirectly(method))
                .filter(method -> later.stream().noneMatch(source -> names(source, method)))
                .map(JavaMethod::getFullName)
                .collect(Collectors.toCollection(TreeSet::new));
        assertEquals("", String.join("\n", unused), "Delete these methods, which nothing calls");
    }

    private static boolean isInAJar(JavaClass type) {
        String uri = type.getSource().orElseThrow().getUri().toString();
        return JARS.stream().anyMatch(module -> uri.contains("/muster-" + module + "/target/classes/"));
    }

    /** Returns whether a caller can reach a method without naming it: through a supertype, a codec or a container. */
    private static boolean isCalledIndirectly(JavaMethod method) {
        JavaClass owner = method.getOwner();
        return method.getModifiers().contains(JavaModifier.SYNTHETIC)
                || CALLED_BY_THE_JDK.contains(method.getName())
                || owner.isAnnotation()
                || (owner.isRecord() && owner.tryGetField(method.getName()).isPresent())
                || !method.getAnnotations().isEmpty()
                || method.getParameterAnnotations().stream().anyMatch(annotations -> !annotations.isEmpty())
                || Stream.concat(owner.getAllRawSuperclasses().stream(), owner.getAllRawInterfaces().stream())
                        .flatMap(type -> type.getMethods().stream())
                        .anyMatch(inherited -> inherited.getName().equals(method.getName()));
    }

    private static boolean names(String source, JavaMethod method) {
        return source.contains("." + method.getName() + "(") || source.contains("::" + method.getName());
    }

    private static List<String> laterSources() throws IOException {
        List<String> sources = new ArrayList<>();
        for (String module : LATER) {
            try (Stream<Path> files = Files.walk(ROOT.resolve("muster-" + module + "/src"))) {
                for (Path file :
                        files.filter(each -> each.toString().endsWith(".java")).toList()) {
                    sources.add(Files.readString(file));
                }
            }
        }
        return sources;
    }
}
