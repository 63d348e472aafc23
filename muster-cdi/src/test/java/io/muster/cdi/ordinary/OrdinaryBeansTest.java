package io.muster.cdi.ordinary;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.cdi.Cluster;
import io.muster.cdi.Container;
import io.muster.cdi.Warnings;
import io.muster.cdi.ordinary.Examples.Example;
import io.muster.testing.scale.Timeouts;
import io.smallrye.config.inject.ConfigExtension;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Beans in the styles of ordinary Jakarta EE code either behave like a plain instance through snapshots and restarts,
 * or get a message with the place and the remedy.
 */
@Tag("deep")
class OrdinaryBeansTest {
    /** For each life of the node, whether it takes a snapshot. The next life replays the calls after the snapshot. */
    private static final List<Boolean> SNAPSHOTS = List.of(true, false, true, true, false);

    private static final int CALLS_PER_LIFE = 20;

    static Stream<Named<Example<?>>> examples() {
        return Examples.ALL.stream().map(example -> Named.of(example.type().getSimpleName(), example));
    }

    @ParameterizedTest
    @MethodSource("examples")
    <T> void aBeanIsRightOrItsAuthorIsTold(Example<T> example, @TempDir Path data) {
        List<String> results = new ArrayList<>();
        List<String> messages = new ArrayList<>();
        Random random = new Random(1);
        for (int life = 0; life < SNAPSHOTS.size() && messages.isEmpty(); life++) {
            try (Warnings warnings = new Warnings()) {
                try (Container container = start(example, data)) {
                    // A message at deployment is enough, and such a bean may have effects outside the test.
                    if (warnings.with("MUSTER-").isEmpty()) {
                        live(container, example, random, SNAPSHOTS.get(life), results);
                    }
                } catch (RuntimeException e) {
                    messages.add(e.toString());
                }
                messages.addAll(warnings.with("MUSTER-"));
            }
        }
        if (example.message().isEmpty()) {
            assertEquals(List.of(), messages);
            assertIterableEquals(plainResults(example), results);
        } else {
            assertTrue(
                    messages.stream()
                            .anyMatch(text -> example.message().stream().allMatch(text::contains)),
                    () -> "no message has " + example.message() + ": " + messages);
        }
    }

    private static Container start(Example<?> example, Path data) {
        return Container.with(
                Map.of("muster.data.dir", data.toString()),
                weld -> weld.addExtension(new ConfigExtension()),
                Stream.concat(Stream.of(example.type()), example.others().stream())
                        .toArray(Class<?>[]::new));
    }

    private static <T> void live(
            Container container, Example<T> example, Random random, boolean snapshot, List<String> results) {
        T bean = container.get(example.type());
        for (int call = 0; call < CALLS_PER_LIFE; call++) {
            results.add(example.result(bean, random));
            if (snapshot && call == CALLS_PER_LIFE - 4) {
                container.get(Cluster.class).administration().snapshot("default", Timeouts.seconds(20));
            }
        }
    }

    private static <T> List<String> plainResults(Example<T> example) {
        T bean = example.plain().get();
        Random random = new Random(1);
        return Stream.generate(() -> example.result(bean, random))
                .limit((long) SNAPSHOTS.size() * CALLS_PER_LIFE)
                .toList();
    }
}
