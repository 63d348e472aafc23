package io.muster.cdi.extension;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.cdi.Container;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.validation.checks.LocalValueCheck;
import io.muster.cdi.extension.validation.declarations.DeploymentReader;
import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfigBuilder;
import jakarta.enterprise.inject.spi.BeanManager;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.Config;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class FlowCheckTest {
    private static Container container;

    @BeforeAll
    static void start() {
        container = Container.of();
    }

    @AfterAll
    static void stop() {
        container.close();
    }

    @Test
    void readThatChangesWhatAStateFieldHoldsIsAnError() {
        List<String> found = problems(FlowBeans.ChangingReads.class, "error");
        assertOnePerMethod("error MUSTER-1120", FlowBeans.ChangingReads.class, found);
        assertHas(found, "changes the contents of Shop.names by List.add in ChangingReads.helper -> Shop.fill,");
    }

    @Test
    void typicalBeanHasNoProblem() {
        assertEquals(List.of(), problems(FlowBeans.Typical.class, "error"));
    }

    @Test
    void nondeterminismThatReachesStateOrResultIsAnError() {
        List<String> found = problems(NondeterministicBeans.Diverging.class, "error");
        assertOnePerMethod("error MUSTER-1121", NondeterministicBeans.Diverging.class, found);
        assertHas(
                found,
                "uses UUID.randomUUID() in Diverging.deep -> Ids.next -> Ids.random, which can differ between"
                        + " replicas and affects the state field Shop.names. Write Replayable.randomUUID() instead.");
        assertHas(found, "affects the result. Write Replayable.clock().millis() instead");
    }

    @Test
    void whatMayBeTheSameOnAllNodesIsRefusedToo() {
        Class<?> bean = NondeterministicBeans.Settings.class;
        assertOnePerMethod("error MUSTER-1122", bean, problems(bean, "error"));
    }

    @Test
    void fieldsOfOneNodeAreReported() {
        assertEquals(
                List.of("error MUSTER-1128 Fields.staticCounter", "error MUSTER-1128 Fields.staticGenerator"),
                places(problems(NondeterministicBeans.Fields.class, "error")));
    }

    @Test
    void otherNondeterminismIsRefused() {
        List<String> found = problems(NondeterministicBeans.Timing.class, "error");
        List<String> late =
                found.stream().filter(line -> line.contains("MUSTER-1133")).toList();
        assertEquals(List.of("warning MUSTER-1133 Timing.slowWarning"), places(late));
        assertOnePerMethod(
                "error MUSTER-1122",
                NondeterministicBeans.Timing.class,
                found.stream().filter(line -> !late.contains(line)).toList());
    }

    @Test
    void keyLowersErrorsToWarnings() {
        assertOnePerMethod(
                "warning MUSTER-1121",
                NondeterministicBeans.Diverging.class,
                problems(NondeterministicBeans.Diverging.class, "warn"));
    }

    @Test
    void reviewAcceptsOnlyTheReviewedCode() {
        assertEquals(
                List.of("error MUSTER-1121 Reviewed.besideReviewed"),
                places(problems(NondeterministicBeans.Reviewed.class, "error")));
    }

    @Test
    void aWriteBeyondTheLimitIsRefused() {
        assertOnePerMethod(
                "error MUSTER-1415",
                NondeterministicBeans.Huge.class,
                problems(NondeterministicBeans.Huge.class, "error"));
    }

    private static void assertHas(List<String> found, String text) {
        assertTrue(found.stream().anyMatch(line -> line.contains(text)), () -> String.join("\n", found));
    }

    private static void assertOnePerMethod(String problem, Class<?> bean, List<String> found) {
        List<String> expected = Arrays.stream(bean.getDeclaredMethods())
                .filter(method -> Modifier.isPublic(method.getModifiers()) && !method.isSynthetic())
                .map(method -> problem + " " + bean.getSimpleName() + "." + method.getName())
                .sorted()
                .toList();
        assertEquals(expected, places(found), () -> String.join("\n", found));
    }

    /** Returns the methods that a message is about. */
    static Stream<String> methods(String message) {
        return Pattern.compile("(\\w+\\.\\w+)\\(")
                .matcher(message.replaceFirst(": .*?(The same cause|$)", " "))
                .results()
                .map(name -> name.group(1))
                .distinct();
    }

    private static List<String> places(List<String> found) {
        return found.stream()
                .flatMap(line -> methods(line).map(method -> line.substring(0, line.indexOf("MUSTER-") + 12) + method))
                .sorted()
                .toList();
    }

    private static Problems check(Class<?> bean, String determinism) {
        Map<String, String> properties = Map.of("muster.preset", "testing", "muster.checks.determinism", determinism);
        Config config = new SmallRyeConfigBuilder()
                .withSources(new PropertiesConfigSource(properties, "test", 500))
                .build();
        BeanManager manager = container.get(BeanManager.class);
        Problems problems = new Problems();
        DeploymentReader reader = new DeploymentReader(manager, config, problems);
        reader.read(List.of(manager.createAnnotatedType(bean)), List.of());
        LocalValueCheck.check(reader.model(), manager, problems);
        return problems;
    }

    private static List<String> problems(Class<?> bean, String determinism) {
        Problems problems = check(bean, determinism);
        List<String> found = new ArrayList<>();
        problems.warnings().forEach(line -> found.add("warning " + line));
        problems.rejection().ifPresent(rejection -> rejection.problems().forEach(line -> found.add("error " + line)));
        return found;
    }
}
