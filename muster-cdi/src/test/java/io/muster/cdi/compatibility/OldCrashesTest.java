package io.muster.cdi.compatibility;

import static io.muster.MusterNode.DEFAULT_GROUP;
import static io.muster.cdi.compatibility.ReleasedCluster.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplyContext;
import io.muster.ClusterStatus;
import io.muster.DeploymentRejectedException;
import io.muster.MusterNode;
import io.muster.StateMachine;
import io.muster.cdi.Cluster;
import io.muster.cdi.Container;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * Opens the data that {@link CrashRecorder} wrote, which has writes after its last snapshot. The application's classes
 * are the recorded ones, but Muster and the rest of the class path differ.
 */
@Tag("slow")
class OldCrashesTest {
    static final List<String> RELEASES = List.of(
            "2c77144", "f885d297", "674c547d", "4539715e", "775dac3b", "6b11f25f", "d479194e", "465c704d", "34d9aed3");

    private static final long WRITES = 130;

    private static final String ADDED = "added";

    @TempDir
    Path root;

    static final class Echo implements StateMachine<String, String> {
        @Override
        public String apply(String text, ApplyContext context) {
            return text;
        }
    }

    @ParameterizedTest
    @FieldSource("RELEASES")
    void aBeanHasEachAcknowledgedWriteAndNoFailedOne(String commit) throws Exception {
        try (URLClassLoader program = unpack(commit)) {
            Class<?> type = program.loadClass("killed.Till");
            try (Container container = Container.with(properties("bean"), type)) {
                awaitReady(container.get(Cluster.class)::status);
                Object till = container.get(type);
                List<Long> sold = LongStream.rangeClosed(1, WRITES)
                        .filter(amount -> amount % 7 != 0)
                        .boxed()
                        .toList();
                assertEquals(sold, type.getMethod("amounts").invoke(till));
                assertEquals(
                        sold.size() + 1L,
                        type.getMethod("sell", long.class, ApplyContext.class).invoke(till, 1L, null));
            }
        }
    }

    @ParameterizedTest
    @FieldSource("RELEASES")
    void aStateMachineHasEachAcknowledgedWrite(String commit) throws Exception {
        try (URLClassLoader program = unpack(commit)) {
            var sum = (StateMachine<?, ?>)
                    program.loadClass("killed.Sum").getConstructor().newInstance();
            MusterNode.Builder builder = MusterNode.builder()
                    .nodeId("n1")
                    .host("127.0.0.1")
                    .port(0)
                    .group(DEFAULT_GROUP, sum)
                    .group(ADDED, new Echo());
            properties("machine").forEach(builder::property);
            try (MusterNode node = builder.start()) {
                awaitReady(node::status);
                assertEquals(
                        WRITES * (WRITES + 1) / 2, node.group(DEFAULT_GROUP).<Long>write(0L, TIMEOUT));
                assertEquals(ADDED, node.group(ADDED).write(ADDED, TIMEOUT), "the cluster has got its catalog");
            }
        }
    }

    @ParameterizedTest
    @FieldSource("RELEASES")
    void aSingleNodeGetsItsCatalogAlsoWithNoneOfItsGroups(String commit) throws Exception {
        Archives.unpack(commit + "/killed.zip", root);
        MusterNode.Builder builder =
                MusterNode.builder().nodeId("n1").host("127.0.0.1").port(0).group(ADDED, new Echo());
        properties("machine").forEach(builder::property);
        try (MusterNode node = builder.start()) {
            assertEquals(ADDED, node.group(ADDED).write(ADDED, TIMEOUT));
        }
    }

    @Test
    void aMemberOfALargerClusterMustKeepOneGroupThatCanAgreeOnTheCatalog() throws IOException {
        Archives.unpack("34d9aed3/log.zip", root);
        MusterNode.Builder builder = MusterNode.builder()
                .nodeId("n1")
                .port(0)
                .peers("n1=127.0.0.1:1,n2=127.0.0.1:2")
                .group(ADDED, new Echo());
        properties("n1").forEach(builder::property);
        String message =
                assertThrows(DeploymentRejectedException.class, builder::start).getMessage();
        assertTrue(message.contains("Keep one of them"), message);
    }

    private URLClassLoader unpack(String commit) throws IOException {
        Archives.unpack(commit + "/killed.zip", root);
        return new URLClassLoader(
                new URL[] {root.resolve("classes").toUri().toURL()}, getClass().getClassLoader());
    }

    private Map<String, String> properties(String directory) {
        return Map.of(
                "muster.data.dir", root.resolve(directory).toString(),
                "muster.log.segment-size", "1MiB",
                "muster.limits.command-size", "64KiB");
    }

    private static void awaitReady(Supplier<ClusterStatus> status) {
        OldServicesTest.awaitEqual(
                "ready", () -> status.get().ready() ? "ready" : status.get().reason());
    }
}
