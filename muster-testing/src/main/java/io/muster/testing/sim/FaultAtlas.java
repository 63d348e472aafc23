package io.muster.testing.sim;

import java.util.List;
import java.util.TreeSet;

/**
 * Tracks the nodes whose data was damaged, or lost and not yet recovered, and limits them to a minority. Every majority
 * then has an intact copy of all committed entries. A damaged node must halt or refuse to start instead of serving
 * wrong data, the others must continue without it, and they must readmit a node that lost everything.
 */
public final class FaultAtlas {
    private final int most;
    private final Counts counts;
    private final TreeSet<Integer> destroyed = new TreeSet<>();
    private final TreeSet<Integer> lost = new TreeSet<>();

    FaultAtlas(int nodes, Counts counts) {
        this.most = (nodes - 1) / 2;
        this.counts = counts;
    }

    /**
     * Asks for permission to corrupt a node's disk. If permission is granted, records the disk as corrupted and returns
     * true. Returns false if more than a minority of the disks would be corrupted, or if a wiped node has not recovered
     * yet.
     */
    public boolean destroy(SimNode node) {
        if (destroyed.contains(node.index())) {
            return true;
        }
        if (misses(node.world().nodes()) || destroyed.size() == most) {
            return false;
        }
        destroyed.add(node.index());
        counts.add("disks declared destroyed");
        return true;
    }

    /**
     * Asks for permission to wipe a node's data directory. If permission is granted, records the node as wiped and
     * returns true.
     *
     * <p>Returns false if another wiped node is still catching up, or if this disk or too many other disks are
     * corrupted. The cluster might not recover in those cases. Also returns false if a peer has not yet stored the
     * unique id of the directory, because peers detect a wipe by a change of that id.
     */
    public boolean lose(SimNode node) {
        List<SimNode> nodes = node.world().nodes();
        if (misses(nodes)
                || destroyed.size() == most
                || isDestroyed(node)
                || !nodes.stream().allMatch(other -> other.data().canDetectWipe(node))) {
            return false;
        }
        lost.add(node.index());
        counts.add("data directories lost");
        return true;
    }

    /**
     * Returns whether any node is still recovering from a simulated loss of its data. A node has recovered once it is a
     * voter again and holds all committed entries.
     */
    public boolean misses(List<SimNode> nodes) {
        lost.removeIf(index -> nodes.get(index).data().isBack());
        return !lost.isEmpty();
    }

    /** Returns whether faults may have corrupted a node's disk. Such a node may halt without failing the simulation. */
    public boolean isDestroyed(SimNode node) {
        return destroyed.contains(node.index());
    }

    /** Returns the nodes whose disks have not been selected for corruption by a fault. */
    public List<SimNode> intact(List<SimNode> nodes) {
        return nodes.stream().filter(node -> !isDestroyed(node)).toList();
    }
}
