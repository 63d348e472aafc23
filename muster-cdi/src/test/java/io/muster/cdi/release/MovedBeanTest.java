package io.muster.cdi.release;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Dropped;
import io.muster.cdi.Cluster;
import io.muster.cdi.Replicated;
import io.muster.cdi.Warnings;
import io.muster.cdi.Write;
import io.muster.cdi.service.ServiceRuntime;
import io.muster.service.management.internal.ApiRequest;
import io.muster.service.management.internal.ApiResponse;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Builds that keep a bean in another group than the one that holds its state. */
@Tag("slow")
class MovedBeanTest {
    public abstract static class Counter {
        private int level;

        @Write
        public int receive(int count) {
            level += count;
            return level;
        }

        public int level() {
            return level;
        }
    }

    @Replicated("Stock")
    public static class InDefault extends Counter {}

    @Replicated(value = "Stock", group = "stock")
    public static class InOwn extends Counter {}

    @Replicated(value = "Stock", group = "warehouse")
    public static class InRenamed extends Counter {}

    @Replicated(value = "Inventory", group = "stock")
    public static class RenamedInOwn extends Counter {}

    @Replicated(value = "Stock", group = "stock")
    @Dropped("group default")
    public static class Declared extends Counter {}

    @Replicated
    public static class Visits {
        private long count;

        @Write
        public long add() {
            return ++count;
        }
    }

    @TempDir
    Path directory;

    private BeanCluster cluster;

    private void fill(int size, Class<? extends Counter> stock, Class<?>... others) {
        cluster = new BeanCluster(directory, size);
        cluster.useSmallSegments();
        cluster.properties.put("muster.management.allow-writes", "true");
        cluster.properties.put("muster.management.allow-unmasked", "true");
        start(size, Stream.concat(Stream.of(stock), Stream.of(others)).toArray(Class<?>[]::new));
        cluster.on(1, stock).receive(40);
    }

    private void start(int size, Class<?>... classes) {
        for (int node = 1; node <= size; node++) {
            cluster.stop(node);
        }
        for (int node = 1; node <= size; node++) {
            cluster.start(node, classes);
        }
    }

    private void assertRefused(String text, int node, Class<?>... classes) {
        RuntimeException refusal = assertThrows(RuntimeException.class, () -> cluster.start(node, classes));
        String messages = Stream.<Throwable>iterate(refusal, Objects::nonNull, Throwable::getCause)
                .map(Throwable::toString)
                .collect(Collectors.joining("\n"));
        assertTrue(messages.contains("MUSTER-0616") && messages.contains(text), messages);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void aMoveIsRefusedAtEachStartAndThePreviousBuildKeepsTheState() {
        fill(1, InDefault.class);
        assertRefused("Stock would start empty in group 'stock'", 1, InOwn.class);
        assertRefused("add @Dropped(\"group default\") to Stock", 1, InOwn.class);
        assertRefused("Inventory would start empty", 1, RenamedInOwn.class);

        start(1, InDefault.class);
        assertEquals(40, cluster.on(1, InDefault.class).level());
    }

    @Test
    void aRenamedGroupIsRefusedUntilItIsRetired() {
        fill(1, InOwn.class);
        assertRefused("its state is in group 'stock'", 1, InRenamed.class);

        cluster.properties.put("muster.groups.retired", "stock");
        start(1, InRenamed.class);
        assertEquals(1, cluster.on(1, InRenamed.class).receive(1));
    }

    @Test
    void aRemovedBeanStopsNothingButMayNotReturnInAnotherGroup() {
        fill(1, InOwn.class);
        start(1, Visits.class);
        assertEquals(1, cluster.on(1, Visits.class).add());

        assertRefused("its state is in group 'stock'", 1, Visits.class, InDefault.class);
    }

    @Test
    void aRollingRestartStopsAtTheFirstNode() {
        fill(3, InDefault.class, Visits.class);
        cluster.await(3, () -> cluster.on(3, InDefault.class).level() == 40);
        assertRefused("its state is in group 'default'", 3, InOwn.class, Visits.class);
        assertEquals(41, cluster.on(1, InDefault.class).receive(1));
    }

    @Test
    void aRolloutThatReplacesTheNodesByEmptyOnesStopsAtTheFirst() throws IOException {
        fill(3, InOwn.class, Visits.class);
        cluster.await(3, () -> cluster.on(3, InOwn.class).level() == 40);
        cluster.stop(3);
        Files.move(directory.resolve("n3"), directory.resolve("discarded"));
        for (Class<?> moved : List.of(InRenamed.class, InDefault.class)) {
            try (Warnings warnings = new Warnings()) {
                cluster.start(3, moved, Visits.class);
                cluster.await(
                        3,
                        () -> !warnings.with("MUSTER-0616 Stock would start empty")
                                .isEmpty());
                assertFalse(cluster.status(3).ready());
                cluster.stop(3);
            }
        }
        cluster.deploy(3, InOwn.class, Visits.class);
        assertEquals(41, cluster.on(3, InOwn.class).receive(1));

        cluster.stop(3);
        Files.move(directory.resolve("n3"), directory.resolve("discarded-again"));
        cluster.properties.put("muster.groups.retired", "stock");
        cluster.start(3, InRenamed.class, Visits.class);
        assertEquals(1, cluster.on(3, Visits.class).add());
    }

    @Test
    void anExportAndAnImportGiveABeanAGroupOfItsOwn() {
        fill(1, InDefault.class, Visits.class);
        cluster.on(1, Visits.class).add();
        String export = post("export", "bean=Stock&unmasked=true", "");
        String line = export.lines()
                .filter(each -> each.contains("level"))
                .findFirst()
                .orElseThrow(() -> new AssertionError(export));

        start(1, Declared.class, Visits.class);
        cluster.awaitReason(1, "accept-loss");
        cluster.await(1, () -> cluster.release(1).nodes().getFirst().problem() != null);
        cluster.administration(1).acceptLoss(BeanCluster.GROUP, BeanCluster.TIMEOUT);
        cluster.awaitReady(1);
        cluster.await(1, () -> cluster.on(1, Cluster.class).status("stock").ready());
        String answer = post("import", "idempotencyKey=1&overwrite=true", "{\"lines\":{\"1\":" + line + "}}");
        assertEquals(40, cluster.on(1, Declared.class).level(), answer);

        start(1, InOwn.class, Visits.class);
        assertEquals(41, cluster.on(1, InOwn.class).receive(1));
        assertEquals(2, cluster.on(1, Visits.class).add());
    }

    @Test
    void aRestoreByABuildThatHasRenamedAGroupIsRefused() {
        fill(1, InOwn.class, Visits.class);
        Path backup = cluster.administration(1).backup(directory.resolve("backups"), 1, BeanCluster.TIMEOUT);
        cluster.close();
        cluster = new BeanCluster(directory.resolve("restored"), 1);
        cluster.useSmallSegments();
        cluster.properties.put("muster.restore.from", backup.toString());

        assertRefused("lacks the stored group 'stock'", 1, InRenamed.class, Visits.class);
        assertRefused("lacks the stored group 'stock'", 1, InRenamed.class, Visits.class);
        start(1, InOwn.class, Visits.class);
        assertEquals(40, cluster.on(1, InOwn.class).level());
    }

    private String post(String path, String query, String body) {
        ApiResponse response = cluster.on(1, ServiceRuntime.class)
                .management()
                .handle(new ApiRequest(
                        "POST",
                        path,
                        query,
                        Map.of("Muster-Request", "1")::get,
                        new ByteArrayInputStream(body.getBytes(StandardCharsets.UTF_8)),
                        "ada",
                        "muster-admin"::equals));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        assertDoesNotThrow(() -> response.body().writeTo(out));
        return out.toString(StandardCharsets.UTF_8);
    }
}
