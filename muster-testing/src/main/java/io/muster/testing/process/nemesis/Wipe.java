package io.muster.testing.process.nemesis;

import io.muster.testing.files.Directories;
import io.muster.testing.process.Await;
import io.muster.testing.process.Nemesis;
import io.muster.testing.process.NodeProcess;
import io.muster.testing.process.Scene;
import io.muster.testing.process.Strike;
import io.muster.testing.scale.Timeouts;
import java.nio.file.Files;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Deletes a node's data directory and restarts it with the same id while all other nodes are healthy. Without operator
 * action, the node must be readmitted as a learner, catch up and become a voter again. Verifies that files were deleted
 * and that the leader reported both role changes.
 *
 * @param node id of the node
 */
public record Wipe(String node) implements Nemesis {
    private static final Duration TIMEOUT = Timeouts.minutes(1);

    /** The readmission follows the start of a JVM, and gets the time of any other start. */
    private static final Duration START_TIMEOUT = Timeouts.minutes(4);

    @Override
    public String kind() {
        return "wiped node";
    }

    @Override
    public Strike strike(Scene scene) {
        NodeProcess victim = scene.cluster().node(node);
        Kill.kill(victim);
        int files = Directories.delete(victim.data());
        Scene.demand(files > 0 && !Files.exists(victim.data()), "node " + node + " had no data to lose");
        scene.progress().await(Target.WRITES);
        long begun = System.nanoTime();
        Map<NodeProcess, Long> since = new HashMap<>();
        scene.cluster().others(victim).forEach(other -> since.put(other, other.printedBytes()));
        victim.start();
        awaitRole(since, "LEARNER", START_TIMEOUT);
        awaitRole(since, "VOTER", TIMEOUT);
        scene.cluster().awaitReady(victim);
        long millis = (System.nanoTime() - begun) / 1_000_000;
        return new Strike.Happened(
                node + " restarted without its " + files + " files and voted again " + millis + " ms after its start");
    }

    /**
     * Waits until a node logs that the wiped node has the given role. Only output after the offsets in {@code since}
     * counts, because an earlier wipe may have logged the same line.
     */
    private void awaitRole(Map<NodeProcess, Long> since, String role, Duration timeout) {
        String told = "node=" + node + ", role=" + role + "]";
        Await.until(
                "a node logs: " + told,
                timeout,
                () -> since.entrySet().stream()
                        .anyMatch(other ->
                                other.getKey().firstLine(told, other.getValue()).isPresent()));
    }
}
