package io.muster.serializer.eclipse;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Group;
import io.muster.MusterNode;
import io.muster.testing.proxy.FreePort;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("deep")
class SnapshotTest {
    private static final String FOUND = "found 100000 links in a snapshot";

    @TempDir
    Path directory;

    /** Writes until a snapshot has replaced the command that made the ring. */
    private static void snapshotRing(MusterNode node) {
        Group group = node.group(MusterNode.DEFAULT_GROUP);
        assertEquals(100_000, group.<Integer>write(100_000, RingNode.TIMEOUT));
        long made = group.status().appliedIndex();
        long deadline = System.nanoTime() + RingNode.TIMEOUT.toNanos();
        while (group.status().snapshotIndex() <= made + 1) {
            assertTrue(deadline - System.nanoTime() > 0, "no snapshot: " + group.status());
            assertEquals(0, group.<Integer>write(0, RingNode.TIMEOUT));
        }
    }

    @Test
    void aLargeCyclicGraphIsTransferredToANewNode() throws Exception {
        try (FreePort first = FreePort.lease();
                FreePort second = FreePort.lease()) {
            try (MusterNode alone =
                    RingNode.builder("n1", first.number(), directory).start()) {
                snapshotRing(alone);
            }
            String peers = "n1=127.0.0.1:" + first.number() + ",n2=127.0.0.1:" + second.number();
            try (MusterNode _ = RingNode.builder("n1", first.number(), directory)
                    .peers(peers)
                    .start()) {
                String joined = OtherJvm.run(
                        directory,
                        RingNode.class,
                        "n2",
                        "" + second.number(),
                        directory.toString(),
                        "127.0.0.1:" + first.number());
                assertTrue(joined.contains(FOUND), joined);
            }
        }
    }

    @Test
    void itSurvivesARestartAlsoAfterABuildWithAChangedClassWasRefused() throws Exception {
        try (FreePort port = FreePort.lease()) {
            try (MusterNode node =
                    RingNode.builder("n1", port.number(), directory).start()) {
                snapshotRing(node);
            }
            Path changed = Files.createDirectory(directory.resolve("changed"));
            Path source = Files.writeString(
                    changed.resolve("Link.java"),
                    "package io.muster.serializer.eclipse;"
                            + " final class Link { int number; Link next, chord; String label; }");
            assertEquals(
                    0,
                    ToolProvider.getSystemJavaCompiler()
                            .run(
                                    null,
                                    null,
                                    null,
                                    "--release",
                                    "21",
                                    "-proc:none",
                                    "-d",
                                    changed.toString(),
                                    source.toString()));
            String[] args = {"n1", "" + port.number(), directory.toString()};

            String refused = OtherJvm.run(changed, RingNode.class, args);
            assertFalse(refused.contains("found "), refused);
            assertTrue(refused.contains("eclipse.Link has changed") && refused.contains("Link.label"), refused);
            String restarted = OtherJvm.run(directory, RingNode.class, args);
            assertTrue(restarted.contains(FOUND), restarted);
        }
    }
}
