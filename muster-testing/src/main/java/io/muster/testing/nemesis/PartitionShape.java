package io.muster.testing.nemesis;

import java.util.SplittableRandom;

/** The topology of a network partition. Its links are cut either in both directions or in one. */
enum PartitionShape {
    /** Isolates one node. In the one-way variant, the node either cannot send or cannot receive. */
    ISOLATE_ONE("isolate one"),
    /** Splits the nodes into two sides. In the one-way variant, only the traffic from one side is dropped. */
    SPLIT("split"),
    /**
     * Disconnects each pair of nodes with a probability of 1 in 3. In a one-way partition, each direction is chosen
     * separately.
     */
    RANDOM_GRAPH("random graph"),
    /** Connects each node only to its neighbours in a ring or, in the one-way variant, only to its successor. */
    RING("ring"),
    /**
     * Splits the nodes into two sides, with one node that still reaches both. In the one-way variant, only the traffic
     * from one side is dropped.
     */
    BRIDGE("bridge"),
    /** Cuts the link between two nodes. */
    SINGLE_LINK("single link");

    /** Whether a partition cuts links in both directions or only in one, and in which. */
    enum Ways {
        /** Each affected link is cut in both directions. */
        BOTH,
        /** A one-way partition that drops the traffic from the targeted node, or from its side of the partition. */
        OUT,
        /** A one-way partition that drops the traffic to the targeted node, or to its side of the partition. */
        IN
    }

    private final String label;

    PartitionShape(String label) {
        this.label = label;
    }

    /** Returns the name under which the simulation's statistics count partitions of this shape. */
    String label() {
        return label;
    }

    /**
     * Returns the links that a partition of this shape cuts. Element {@code [a][b]} is true if traffic from node {@code
     * a} to node {@code b} is dropped.
     *
     * @param size the number of nodes, at least 2
     * @param victim the index of the node that the partition targets, such as the node to isolate
     */
    boolean[][] cut(int size, int victim, Ways ways, SplittableRandom random) {
        int other = (victim + 1 + random.nextInt(size - 1)) % size;
        int[] side = sides(size, victim, other, random);
        boolean[][] out = new boolean[size][size];
        for (int a = 0; a < size; a++) {
            for (int b = 0; b < size; b++) {
                out[a][b] = a != b
                        && switch (this) {
                            case ISOLATE_ONE -> a == victim;
                            case SPLIT -> side[a] < side[b];
                            case RANDOM_GRAPH ->
                                random.nextInt(3) == 0
                                        || (a == victim && b == other)
                                        || (ways == Ways.BOTH && a == other && b == victim);
                            case RING -> b != (a + 1) % size;
                            case BRIDGE -> a != victim && b != victim && side[a] < side[b];
                            case SINGLE_LINK -> a == victim && b == other;
                        };
            }
        }
        boolean[][] cut = new boolean[size][size];
        for (int a = 0; a < size; a++) {
            for (int b = 0; b < size; b++) {
                cut[a][b] = switch (ways) {
                    case OUT -> out[a][b];
                    case IN -> out[b][a];
                    case BOTH -> both(out, a, b);
                };
            }
        }
        return cut;
    }

    private boolean both(boolean[][] out, int a, int b) {
        return switch (this) {
            // Neighbours stay connected in both directions.
            case RING -> out[a][b] && out[b][a];
            // One random choice applies to both directions of a pair.
            case RANDOM_GRAPH -> out[Math.min(a, b)][Math.max(a, b)];
            case ISOLATE_ONE, SPLIT, BRIDGE, SINGLE_LINK -> out[a][b] || out[b][a];
        };
    }

    /**
     * Randomly assigns each node to side 0 or 1 of a partition, leaving neither side empty. In a {@code BRIDGE}
     * partition, {@code victim} stays connected to both sides and counts for neither.
     */
    private int[] sides(int size, int victim, int other, SplittableRandom random) {
        int[] side = new int[size];
        for (int i = 0; i < size; i++) {
            side[i] = random.nextInt(2);
        }
        side[other] = 1;
        if (this != BRIDGE) {
            side[victim] = 0;
        } else if (size > 2) {
            int third = (other + 1) % size;
            side[third == victim ? (third + 1) % size : third] = 0;
        }
        return side;
    }
}
