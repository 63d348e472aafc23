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
     * Declares the disk of a node destroyed.
     *
     * @param node whose
     * @return false if that would be one too many: its disk must stay whole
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
     * Declares the data of a node lost, until the others have given them to it again.
     *
     * @param node whose
     * @return false if it must keep them: another one still lacks its own, or somebody does not know the node by them
     */
    public boolean lose(SimNode node) {
        List<SimNode> nodes = node.world().nodes();
        if (misses(nodes)
                || destroyed.size() == most
                || isDestroyed(node)
                || !nodes.stream().allMatch(other -> other.data().names(node))) {
            return false;
        }
        lost.add(node.index());
        counts.add("data directories lost");
        return true;
    }

    /**
     * Whether one of these nodes has lost its data and not got them again.
     *
     * @param nodes all nodes
     * @return false once it votes and holds whatever had been committed
     */
    public boolean misses(List<SimNode> nodes) {
        lost.removeIf(index -> nodes.get(index).data().isBack());
        return !lost.isEmpty();
    }

    /**
     * Whether the disk of a node was declared destroyed.
     *
     * @param node whose
     * @return true if it may refuse to work from now on
     */
    public boolean isDestroyed(SimNode node) {
        return destroyed.contains(node.index());
    }

    /**
     * Those who have no excuse.
     *
     * @param nodes some nodes
     * @return those of them whose disks are whole
     */
    public List<SimNode> intact(List<SimNode> nodes) {
        return nodes.stream().filter(node -> !isDestroyed(node)).toList();
    }
}
