package io.muster.testing.explore;

/**
 * The bounds of an exhaustive search.
 *
 * @param nodes the number of voters
 * @param terms the highest term in which a node campaigns
 * @param campaigns the total number of campaigns
 * @param entries the total number of proposals
 * @param crashes the number of crashes per node
 * @param heartbeats whether a leader also announces its commit index in heartbeats
 * @param statesMax the number of states after which the search stops incomplete
 */
record Scope(int nodes, int terms, int campaigns, int entries, int crashes, boolean heartbeats, int statesMax) {
    Scope {
        if (nodes < 1 || nodes > 5 || terms < 1 || terms > 6 || entries < 0 || entries > 7 || crashes < 0) {
            throw new IllegalArgumentException("a small scope, not " + nodes + " nodes, " + terms + " terms, " + entries
                    + " entries, " + crashes + " crashes");
        }
        if (crashes > 3 || campaigns < 1 || campaigns > 15) {
            throw new IllegalArgumentException(
                    "at most 3 crashes of each node and 15 campaigns, not " + crashes + " and " + campaigns);
        }
    }
}
