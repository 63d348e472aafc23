package io.muster.cdi;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.SimpleConditionEvent.violated;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.methods;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import io.muster.MusterConfig;
import io.muster.MusterException;
import io.muster.ServiceException;
import io.muster.log.LogDevice;
import io.muster.log.LogOwner;
import io.muster.log.LogStore;
import io.muster.snapshot.SnapshotStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Architecture rules that need bytecode. They live here because this class path holds the core, the node, the test kit
 * and the CDI binding. Import directions are checked by {@code config/checkstyle/import-control.xml}.
 */
@AnalyzeClasses(packages = "io.muster", importOptions = ImportOption.DoNotIncludeTests.class)
@ArchTag("slow")
class ArchitectureTest {
    @ArchTest
    static final ArchRule theApiKnowsOnlyItsPorts = noClasses()
            .that()
            .resideInAnyPackage("io.muster", "io.muster.read", "io.muster.spi", "io.muster.config")
            .should()
            .dependOnClassesThat(describe(
                    "are ours, but neither API nor port",
                    type -> within(type, "io.muster")
                            && !isApi(type)
                            && !isPortOfStorage(type)
                            && !within(type, "io.muster.codes")
                            && !within(type, "io.muster.scope")
                            && !within(type, "io.muster.platform")));

    /** The released classes that are exempt are explained in {@code import-control.xml}. */
    @ArchTest
    static final ArchRule theBeanCodeKnowsNoService = noClasses()
            .that()
            .resideInAPackage("io.muster.cdi..")
            .and()
            .resideOutsideOfPackage("io.muster.cdi.service..")
            .and()
            .haveNameNotMatching("io\\.muster\\.cdi\\.(Activity|Job|ClusterScheduled|rest\\.ManagementResource)")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.muster.service..", "io.muster.cdi.service..");

    @ArchTest
    static final ArchRule containerApisAreSeenInCdiOnly = noClasses()
            .that()
            .resideOutsideOfPackages("io.muster.cdi..", "io.muster.example..", "io.muster.testing.host..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("jakarta..", "org.eclipse.microprofile..");

    @ArchTest
    static final ArchRule restIsSeenInOnePackage = noClasses()
            .that()
            .resideOutsideOfPackages("io.muster.cdi.rest..", "io.muster.example..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("jakarta.ws.rs..");

    @ArchTest
    static final ArchRule helidonIsSeenInTheExampleOnly = noClasses()
            .that()
            .resideOutsideOfPackage("io.muster.example..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.helidon..");

    @ArchTest
    static final ArchRule messagePackIsWrittenByTheCodecAlone =
            noClasses().should().dependOnClassesThat().resideInAPackage("org.msgpack..");

    @ArchTest
    static final ArchRule oneModuleKnowsMvStore = noClasses()
            .that()
            .resideOutsideOfPackage("io.muster.mvstore")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.h2..");

    @ArchTest
    static final ArchRule namesSayWhatAThingIs = noClasses()
            .should()
            .haveSimpleNameEndingWith("Impl")
            .orShould()
            .haveSimpleNameEndingWith("Manager")
            .orShould()
            .haveSimpleNameEndingWith("Helper")
            .orShould()
            .haveNameMatching(".*Utils?")
            .orShould()
            .haveNameMatching(".*[.$](Abstract|Base)[A-Z][^.$]*");

    @ArchTest
    static final ArchRule exceptionsHaveTheirSuffix = classes()
            .that()
            .areAssignableTo(MusterException.class)
            .and()
            .areNotAssignableTo(ServiceException.class)
            .should()
            .haveSimpleNameEndingWith("Exception");

    @ArchTest
    static final ArchRule accessorsHaveNoGetPrefix = methods()
            .that(describe("are ours to name", ArchitectureTest::oursToName))
            .should(notStartWithGet());

    @ArchTest
    static final ArchRule everyPackageIsNullMarked = classes()
            .that()
            .areTopLevelClasses()
            .should(new ArchCondition<JavaClass>("live in a package with @NullMarked") {
                @Override
                public void check(JavaClass type, ConditionEvents events) {
                    if (!type.getPackage().isAnnotatedWith(NullMarked.class)) {
                        events.add(violated(type, type.getPackageName() + " has no package-info with @NullMarked"));
                    }
                }
            });

    @ArchTest
    static void eachPackageLivesInOneModule(JavaClasses all) {
        Map<String, Set<String>> homes = new TreeMap<>();
        for (JavaClass type : all) {
            homes.computeIfAbsent(type.getPackageName(), name -> new TreeSet<>())
                    .add(module(type));
        }
        homes.values().removeIf(modules -> modules.size() == 1);
        assertEquals(Map.of(), homes, "packages that live in more than one module");
    }

    /** Checks that some code reads each value. MusterConfigTest checks that each key sets one. */
    @ArchTest
    static void noKeyIsDead(JavaClasses all) {
        Set<String> dead = new TreeSet<>();
        for (JavaClass group : all) {
            if (group.isRecord() && group.getFullName().startsWith(MusterConfig.class.getName())) {
                for (JavaField value : group.getFields()) {
                    if (!value.getModifiers().contains(JavaModifier.STATIC) && !isRead(value)) {
                        dead.add(group.getSimpleName() + "." + value.getName());
                    }
                }
            }
        }
        // which preset it was shows in the other values only; a problem is no value
        dead.removeIf(name -> name.equals("MusterConfig.preset") || name.startsWith("Problem."));
        assertEquals(Set.of(), dead, "configured, and read by nobody");
    }

    /** Ignores the configuration parser, and counts the record's own derived methods. */
    private static boolean isRead(JavaField value) {
        JavaMethod accessor = value.getOwner().getMethod(value.getName());
        return accessor.getAccessesToSelf().stream()
                        .anyMatch(access -> !within(access.getOriginOwner(), "io.muster.config"))
                || value.getAccessesToSelf().stream()
                        .map(JavaAccess::getOrigin)
                        .anyMatch(user -> !user.equals(accessor) && !user.isConstructor());
    }

    @ArchTest
    static void testsNeitherSleepNorMock(JavaClasses all) throws IOException {
        assertFalse(all.isEmpty(), "nothing was analysed");
        JavaClasses tests = new ClassFileImporter().importPaths(testClassesOfAllModules());
        noClasses()
                .should()
                .accessTargetWhere(describe("sleeps", ArchitectureTest::sleeps))
                .orShould()
                .dependOnClassesThat()
                .resideInAnyPackage("org.mockito..", "org.easymock..", "mockit..", "io.mockk..")
                .check(tests);
    }

    /** The parser is in the layer of the API: {@link MusterConfig#read} calls it, and it builds that record. */
    private static boolean isApi(JavaClass type) {
        return type.getPackageName().matches("io\\.muster(\\.(read|spi|config))?");
    }

    /** Returns whether a custom {@link io.muster.spi.Storage} needs the type. */
    private static boolean isPortOfStorage(JavaClass type) {
        return type.isEquivalentTo(LogStore.class)
                || type.isEquivalentTo(LogDevice.class)
                || type.isEquivalentTo(LogOwner.class)
                || type.isEquivalentTo(SnapshotStore.class);
    }

    private static boolean within(JavaClass type, String root) {
        String name = type.getBaseComponentType().getPackageName();
        return name.equals(root) || name.startsWith(root + ".");
    }

    private static boolean sleeps(JavaAccess<?> access) {
        String owner = access.getTargetOwner().getFullName();
        boolean clock = owner.equals("java.lang.Thread") || owner.equals("java.util.concurrent.TimeUnit");
        return clock && access.getTarget().getName().equals("sleep");
    }

    /** Excludes synthetic methods and overrides of third-party methods. */
    private static boolean oursToName(JavaMethod method) {
        boolean made = method.getModifiers().contains(JavaModifier.SYNTHETIC);
        return !made
                && Stream.concat(
                                method.getOwner().getAllRawSuperclasses().stream(),
                                method.getOwner().getAllRawInterfaces().stream())
                        .filter(type -> !within(type, "io.muster"))
                        .flatMap(type -> type.getMethods().stream())
                        .noneMatch(foreign -> foreign.getName().equals(method.getName()));
    }

    private static ArchCondition<JavaMethod> notStartWithGet() {
        return new ArchCondition<>("not start with get") {
            @Override
            public void check(JavaMethod method, ConditionEvents events) {
                if (method.getName().matches("get[A-Z].*")) {
                    events.add(violated(method, method.getFullName() + ": accessors have no get prefix"));
                }
            }
        };
    }

    /** The directory or jar that a class was read from, without the path of the class in it. */
    private static String module(JavaClass type) {
        String uri = type.getSource().orElseThrow().getUri().toString();
        return uri.substring(0, uri.indexOf("io/muster/"));
    }

    private static List<Path> testClassesOfAllModules() throws IOException {
        try (Stream<Path> modules = Files.list(Path.of("..").toRealPath())) {
            return modules.map(module -> module.resolve("target/test-classes"))
                    .filter(Files::isDirectory)
                    .sorted()
                    .toList();
        }
    }
}
