package io.muster.bench.compare;

/** The systems under comparison, and the scenarios that each supports. */
enum Entrant {
    MUSTER("Muster"),
    BEAN("Muster, bean"),
    JGROUPS("jgroups-raft"),
    JRAFT("SOFAJRaft"),
    AERON("Aeron Cluster"),
    FLOOR("floor");

    private final String title;

    Entrant(String title) {
        this.title = title;
    }

    String title() {
        return title;
    }

    boolean isPeer() {
        return this == JGROUPS || this == JRAFT || this == AERON;
    }

    /** SOFAJRaft does not forward writes. The bean and the floor are references for writes in the leader. */
    boolean supports(Scenario scenario) {
        return switch (this) {
            case MUSTER, JGROUPS, AERON -> true;
            case JRAFT -> scenario.origin() != Scenario.Origin.FOLLOWER;
            case BEAN, FLOOR ->
                scenario.origin() == Scenario.Origin.LEADER && !scenario.reads() && scenario.bytes() == 16;
        };
    }

    Contender start(NodeSetup setup) throws Exception {
        return switch (this) {
            case MUSTER -> new MusterContender(setup);
            case BEAN -> new BeanContender(setup);
            case JGROUPS -> new JGroupsContender(setup);
            case JRAFT -> new JRaftContender(setup);
            case AERON -> new AeronContender(setup);
            case FLOOR -> new FloorContender(setup);
        };
    }
}
