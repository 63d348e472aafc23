package io.muster.testing.process.nemesis;

import io.muster.testing.files.Directories;
import io.muster.testing.process.Nemesis;
import io.muster.testing.process.NodeProcess;
import io.muster.testing.process.Scene;
import io.muster.testing.process.Strike;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Kills a follower and flips one bit in its log. If the bit is in a batch known to be durable, the node must report the
 * file and offset, move its log aside unchanged, and resynchronize from its peers. It may truncate only the end of the
 * log, where damage is indistinguishable from a torn write.
 *
 * @param part position of the bit, from 0 for the first byte of the log to 1 for the last
 */
public record FlippedBit(double part) implements Nemesis {
    /**
     * The fraction of the log, measured from its start, in which a node must report a flipped bit as corruption. Near
     * the end of the log, a node may instead treat damage as a write torn by a crash. In this earlier part, the writes
     * that follow rule that out.
     */
    private static final double PROVEN = 0.5;

    @Override
    public String kind() {
        return part <= PROVEN ? "flipped bit in the log" : "flipped bit at the end of the log";
    }

    @Override
    public Strike strike(Scene scene) {
        Path log = scene.cluster().nodes().getFirst().data().resolve("log");
        if (!Files.isWritable(log)) {
            return new Strike.Skipped("there is no log in " + log + " that this user can write to");
        }
        NodeProcess victim = Target.FOLLOWER.pick(scene);
        Kill.kill(victim);
        SegmentBytes segment = SegmentBytes.newest(victim);
        int offset = segment.used(part);
        segment.flip(offset, scene.random().nextInt(8));
        victim.start();
        scene.progress().await(Target.WRITES);
        scene.cluster().awaitReady(victim);
        String name = segment.file().getFileName().toString();
        String where = name + " at " + offset;
        Path aside = victim.data().resolve("damaged-1");
        boolean repaired = Files.exists(aside);
        if (repaired) {
            Scene.demand(
                    victim.firstLine(name).isPresent()
                            && victim.firstLine(" at offset ").isPresent(),
                    "node " + victim.id() + " did not report the damage at " + where);
            Scene.demand(segment.isIn(aside.resolve("log")), "node " + victim.id() + " modified the damaged " + name);
            // Delete the damaged files as an operator would. Otherwise the node would not repair itself again.
            Directories.delete(aside);
        } else {
            Scene.demand(part > PROVEN, "node " + victim.id() + " continued despite damage at " + where);
        }
        return new Strike.Happened(where + (repaired ? ", repaired" : ", cut"));
    }
}
