package io.muster.cdi.extension;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.cdi.Container;
import io.muster.cdi.Warnings;
import io.muster.cdi.Write;
import io.smallrye.config.inject.ConfigExtension;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class LocalValueCheckTest {
    private static final Map<String, String> RELEASES = Map.of("muster.release", "auto");
    private static final Map<String, String> NO_RELEASES = Map.of("muster.release", "off");

    @Test
    void whatCertainlyDiffersBetweenNodesIsRefused() {
        List<String> certain = new ArrayList<>(divergingWrites());
        certain.removeIf(name -> name.matches(".*([pP]roperty.*|postConstruct|changedByOthers)"));
        List<String> refused = refusal(Map.of(), LocalValueBeans.Diverging.class).stream()
                .filter(line -> line.contains("If the analysis is wrong"))
                .toList();
        assertEquals(certain, places(refused, "MUSTER-112[18] "));
    }

    @Test
    void aWriteThatDependsOnItsNodeIsReported() {
        List<String> found = deploy(
                Map.of("muster.checks.determinism", "warn", "muster.release", "off"), LocalValueBeans.Diverging.class);
        assertEquals(divergingWrites(), places(found, "MUSTER-112[18] "), () -> String.join("\n", found));
        assertHas(found, "uses the @ConfigProperty Settings.bonus in Diverging.property -> Settings.bonus, which");
        assertHas(
                found,
                "uses Clock.systemUTC() through Diverging.clock in Diverging.clock, which can differ between"
                        + " replicas and affects the state field Diverging.text. Write Replayable.clock() instead");
        assertHas(found, "uses the unreplicated field Sequence.last in Diverging.counter -> Sequence.next");
    }

    @Test
    void itIsRefusedUnlessTheKeyLowersErrors() {
        List<String> refused = refusal(NO_RELEASES, LocalValueBeans.Diverging.class);
        assertEquals(divergingWrites(), places(refused, "MUSTER-112[18] "));
        List<String> warned = deploy(
                Map.of("muster.release", "off", "muster.checks.determinism", "warn"), LocalValueBeans.Diverging.class);
        assertEquals(divergingWrites(), places(warned, "MUSTER-112[18] "));
    }

    @Test
    void constantsReviewedValuesLogLinesAndCachesAreAccepted() {
        assertEquals(List.of(), deploy(RELEASES, LocalValueBeans.Harmless.class));
    }

    @Test
    void dataOutsideTheStateAndAFirstValueWithoutReleasesAreRefused() {
        assertEquals(1, refusal(Map.of(), LocalValueBeans.Forgetful.class).size());
        List<String> found = refusal(Map.of("muster.release", "off"), LocalValueBeans.Forgetful.class);
        assertEquals(2, found.size(), found::toString);
        assertHas(found, "MUSTER-1128 Forgetful.since: is state and gets its first value from Instant.now()");
        assertHas(found, "MUSTER-1129 Forgetful.size(): returns data from the unreplicated field Store.items");
    }

    @Test
    void aPropertyFromTheConstructorIsReportedAsOneInAFieldIs() {
        assertHas(
                refusal(NO_RELEASES, LocalValueBeans.Limited.class),
                "MUSTER-1128 Limited.use(): uses the @ConfigProperty limit of Limited through Limited.limit");
    }

    @Test
    void aRefusedDeploymentAlsoReportsTheseProblems() {
        List<String> refused = refusal(RELEASES, LocalValueBeans.Dated.class, LocalValueBeans.Dice.class);
        assertHas(refused, "MUSTER-1121 Dice.roll()");
        assertHas(refused, "MUSTER-1128 Dated.fromNow()");
    }

    @Test
    void aCalendarIsReportedUnlessItsTimeIsSet() {
        // Both take the default zone.
        assertEquals(
                List.of("Dated.fromNow", "MUSTER-1122 Dated.from"),
                places(refusal(Map.of(), LocalValueBeans.Dated.class), "MUSTER-1128 "));
    }

    @Test
    void aChangeOfAnArgumentIsReportedUnlessTheWriteReturnsAValue() {
        assertEquals(
                List.of("Numbering.persist"),
                places(refusal(RELEASES, LocalValueBeans.Numbering.class), "MUSTER-1131 "));
    }

    @Test
    void anExceptionOfTheJdkNeedsNoDeclaration() {
        try (Container container = Container.of(LocalValueBeans.Guarded.class)) {
            assertThrows(SecurityException.class, container.get(LocalValueBeans.Guarded.class)::undeclared);
            assertThrows(SecurityException.class, container.get(LocalValueBeans.Guarded.class)::declared);
        }
    }

    private static List<String> divergingWrites() {
        return Stream.of(LocalValueBeans.Diverging.class.getDeclaredMethods())
                .filter(method -> method.isAnnotationPresent(Write.class))
                .map(method -> "Diverging." + method.getName())
                .sorted()
                .toList();
    }

    private static List<String> places(List<String> found, String code) {
        return found.stream()
                .flatMap(line -> FlowCheckTest.methods(line)
                        .map(method -> line.substring(0, 12).replaceFirst(code, "") + method))
                .sorted()
                .toList();
    }

    private static void assertHas(List<String> found, String text) {
        assertTrue(found.stream().anyMatch(line -> line.contains(text)), () -> String.join("\n", found));
    }

    private static List<String> refusal(Map<String, String> properties, Class<?>... beans) {
        return assertThrows(RuntimeException.class, () -> deploy(properties, beans))
                .toString()
                .lines()
                .filter(line -> line.startsWith("  MUSTER-"))
                .map(String::strip)
                .distinct()
                .toList();
    }

    private static List<String> deploy(Map<String, String> properties, Class<?>... beans) {
        Class<?>[] classes = Stream.concat(LocalValueBeans.HELPERS.stream(), Stream.of(beans))
                .toArray(Class<?>[]::new);
        try (Warnings warnings = new Warnings()) {
            Container.with(properties, weld -> weld.addExtension(new ConfigExtension()), classes)
                    .close();
            return Stream.concat(warnings.with("MUSTER-11").stream(), warnings.with("MUSTER-14").stream())
                    .toList();
        }
    }
}
