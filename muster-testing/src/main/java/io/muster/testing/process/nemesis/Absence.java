package io.muster.testing.process.nemesis;

import io.muster.testing.process.Await;
import io.muster.testing.process.Nemesis;
import io.muster.testing.process.NodeProcess;
import io.muster.testing.process.Scene;
import io.muster.testing.process.Strike;
import io.muster.testing.scale.Timeouts;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Stops a node until the others have compacted the entries that it lacks, then restarts it. Verifies that the node
 * fetches a snapshot beyond the end of its own log and receives the later entries from the log.
 *
 * @param node id of the node
 * @param writes number of writes to acknowledge while the node is down; more than the snapshot interval
 */
public record Absence(String node, int writes) implements Nemesis {
    private static final Duration TIMEOUT = Timeouts.seconds(30);
    private static final String SNAPSHOT = "fetched a snapshot of group ";
    private static final Pattern FETCHED = Pattern.compile(SNAPSHOT + "\\S+ at .*?index=(\\d+)");
    /**
     * The number of acknowledged client writes to wait for at a time while a node is kept stopped. The whole wait is
     * split into parts of this size so that each part gets its own timeout.
     */
    private static final int PART = 100;

    @Override
    public String kind() {
        return "long absence";
    }

    @Override
    public Strike strike(Scene scene) {
        NodeProcess victim = scene.cluster().node(node);
        long held = Long.parseLong(victim.statusField("lastIndex"));
        Scene.demand(victim.stop(TIMEOUT), "node " + node + " did not exit after SIGTERM");
        for (int left = writes; left > 0; left -= PART) {
            scene.progress().await(Math.min(left, PART));
        }
        long begun = System.nanoTime();
        victim.start();
        scene.cluster().awaitReady(victim);
        long millis = (System.nanoTime() - begun) / 1_000_000;
        Matcher fetched = FETCHED.matcher(victim.firstLine(SNAPSHOT).orElse(""));
        Scene.demand(fetched.find(), "node " + node + " did not fetch a snapshot: " + writes + " writes are too few");
        long covered = Long.parseLong(fetched.group(1));
        // While a batch is being applied, the status repeats the previous applied index.
        Await.until("node " + node + " has applied entries after " + covered, TIMEOUT, () -> applied(victim) > covered);
        long applied = applied(victim);
        Scene.demand(
                held < covered && covered < applied,
                "the snapshot at " + covered + " is not between " + held + " and " + applied);
        return new Strike.Happened(node + " restarted with entry " + held + ", fetched a snapshot at " + covered
                + " and the log up to " + applied + ", ready " + millis + " ms after its start");
    }

    private static long applied(NodeProcess node) {
        return Long.parseLong(node.statusField("appliedIndex"));
    }
}
