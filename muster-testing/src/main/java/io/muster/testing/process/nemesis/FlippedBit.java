package io.muster.testing.process.nemesis;

import io.muster.testing.process.Nemesis;
import io.muster.testing.process.NodeProcess;
import io.muster.testing.process.Scene;
import io.muster.testing.process.Strike;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * One bit of the log of a follower that was killed is another one (fault F9). Among batches that are known to have been
 * durable the node must name file and offset, put its log aside as it is, and get its data from the others again; it
 * may cut only the end of the log, which it cannot tell from a write that was torn.
 *
 * @param part where: 0 is the first byte of the log, 1 the last one
 */
public record FlippedBit(double part) implements Nemesis {
    /** Of the way: batches before this are proven durable by those that follow. */
    private static final double PROVEN = 0.5;

    @Override
    public String kind() {
        return part <= PROVEN ? "flipped bit in the log" : "flipped bit at the end of the log";
    }

    @Override
    public Strike strike(Scene scene) {
        Path log = scene.cluster().nodes().getFirst().data().resolve("log");
        if (!Files.isWritable(log)) {
            return new Strike.Skipped("the nodes keep no log in " + log + " that this user may write to");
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
                    "node " + victim.id() + " does not name the damage at " + where);
            Scene.demand(
                    segment.isIn(aside.resolve("log")), "node " + victim.id() + " has changed the damaged " + name);
            // as an operator does; with it the node would not repair itself another time
            Wipe.delete(aside);
        } else {
            Scene.demand(part > PROVEN, "node " + victim.id() + " went on with damage at " + where);
        }
        return new Strike.Happened(where + (repaired ? ", repaired" : ", cut"));
    }
}
