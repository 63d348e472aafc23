package io.muster.testing.process.nemesis;

import io.muster.testing.process.Await;
import io.muster.testing.process.Nemesis;
import io.muster.testing.process.NodeProcess;
import io.muster.testing.process.Scene;
import io.muster.testing.process.Strike;
import io.muster.testing.scale.Timeouts;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Fills the leader's disk. The node must transfer leadership and report that it is not ready, the others must continue,
 * and the node must recover on its own once space is freed. Verifies that the system refused a further byte and that
 * the node's log stopped growing.
 *
 * @param disks one for each node, mounted on its data directory; the fault is skipped if one is missing because this
 *     user cannot mount
 */
public record FullDisk(List<SmallDisk> disks) implements Nemesis {
    private static final Duration TIMEOUT = Timeouts.minutes(1);
    private static final int CHUNK = 64 << 10;

    /** Makes an immutable copy of {@code disks}. */
    public FullDisk {
        disks = List.copyOf(disks);
    }

    @Override
    public String kind() {
        return "full disk";
    }

    @Override
    public Strike strike(Scene scene) {
        List<String> without = scene.cluster().nodes().stream()
                .filter(node -> diskOf(node).isEmpty())
                .map(NodeProcess::id)
                .toList();
        if (!without.isEmpty()) {
            return new Strike.Skipped("no small file system could be mounted for " + without);
        }
        NodeProcess victim = scene.cluster().leader();
        Path ballast = diskOf(victim).orElseThrow().directory().resolve("ballast");
        long before = victim.printedBytes();
        fill(ballast);
        Duration gap;
        try {
            Duration _ = scene.progress().takeGap();
            // Its log still has one or two preallocated segments.
            Await.until(
                    "node " + victim.id() + " has transferred leadership",
                    TIMEOUT,
                    () -> victim.firstLine("LeadershipTransferred[", before).isPresent());
            NodeProcess next = scene.cluster().leader(scene.cluster().others(victim));
            scene.progress().await(Target.WRITES);
            gap = scene.progress().takeGap();
            String ready = victim.http().get("/health/ready").body();
            Scene.demand(
                    ready.contains("MUSTER-0201"), "node " + victim.id() + " does not report a full disk: " + ready);
            // It transferred leadership with some space left, and replicates until that is used up.
            Await.until("the log of node " + victim.id() + " stops growing", TIMEOUT, () -> {
                long held = last(victim);
                scene.progress().await(Target.WRITES);
                return last(victim) == held && held < last(next);
            });
        } finally {
            delete(ballast);
        }
        long begun = System.nanoTime();
        scene.cluster().awaitReady(victim);
        long millis = (System.nanoTime() - begun) / 1_000_000;
        return new Strike.Happened("filled the disk of leader " + victim.id() + "; longest time without an"
                + " acknowledged write " + gap.toMillis() + " ms; ready " + millis + " ms after space was freed");
    }

    private Optional<SmallDisk> diskOf(NodeProcess node) {
        return disks.stream()
                .filter(disk -> disk.directory().equals(node.data()))
                .findFirst();
    }

    private static long last(NodeProcess node) {
        return Long.parseLong(node.statusField("appliedIndex"));
    }

    private static void fill(Path ballast) {
        boolean full = false;
        try (OutputStream out = Files.newOutputStream(ballast)) {
            byte[] chunk = new byte[CHUNK];
            while (!full) {
                full = !write(out, chunk);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot fill " + ballast, e);
        }
    }

    private static boolean write(OutputStream out, byte[] chunk) {
        try {
            out.write(chunk);
            return true;
        } catch (IOException noSpaceLeft) {
            return false;
        }
    }

    private static void delete(Path ballast) {
        try {
            Files.delete(ballast);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot empty " + ballast, e);
        }
    }
}
