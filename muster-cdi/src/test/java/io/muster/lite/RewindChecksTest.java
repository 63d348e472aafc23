package io.muster.lite;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ServiceException;
import io.muster.cdi.Cluster;
import io.muster.cdi.Container;
import io.muster.cdi.Replicated;
import io.muster.inspect.History;
import io.muster.internal.NodeInternals;
import io.muster.lite.RewindBeans.Refused;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jboss.weld.environment.se.Weld;
import org.jboss.weld.lite.extension.translator.LiteExtensionTranslator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A rewind leaves all live objects as they are, or is refused. */
@Tag("slow")
class RewindChecksTest {
    private static final Map<String, String> LENIENT = Map.of("muster.checks.determinism", "warn");

    @Test
    void underThePortableExtension() {
        check(UnaryOperator.identity());
    }

    @Test
    void underCdiLite() {
        Class<LiteExtension.Unskipped> extension = LiteExtension.Unskipped.class;
        check(weld -> weld.extensions(new LiteExtensionTranslator(List.of(extension), extension.getClassLoader())));
    }

    private static void check(UnaryOperator<Weld> setUp) {
        Class<?>[] classes = Stream.of(RewindBeans.class.getClasses())
                .filter(type -> type.getAnnotations().length > 0 && !type.isAnnotation())
                .toArray(Class<?>[]::new);
        try (Container container = Container.with(LENIENT, setUp, classes)) {
            container.get(RewindBeans.RestoresNeighbour.class).write();
            container.get(RewindBeans.OwnsPart.class).write();
            container.get(RewindBeans.OwnsProduct.class).write();
            container.get(RewindBeans.ReadsShared.class).write(RewindBeans.Size.LARGE);
            History history = NodeInternals.of(container.get(Cluster.class).telemetry())
                    .replicas()
                    .history();
            assertAll(Stream.of(classes)
                    .filter(type -> type.isAnnotationPresent(Replicated.class))
                    .map(bean -> () -> rewind(history, bean)));
            assertEquals(List.of(), RewindBeans.GLOBAL);
            assertTrue(container.get(RewindBeans.Table.class).copy().contains("row"));
            assertEquals(
                    List.of("row"), container.get(RewindBeans.OwnsPart.class).rows());
        }
    }

    private static void rewind(History history, Class<?> bean) {
        String group = bean.getAnnotation(Replicated.class).group();
        Supplier<Long> rewind = () -> history.rewind(
                group, history.codeOf(group), History.LATEST, null, Duration.ofMinutes(2), History.Rewound::index);
        Refused refused = bean.getAnnotation(Refused.class);
        if (refused == null) {
            assertTrue(rewind.get() > 0, group);
        } else {
            String message =
                    assertThrows(ServiceException.class, rewind::get, group).getMessage();
            assertTrue(message.contains(refused.value()), message);
        }
    }
}
