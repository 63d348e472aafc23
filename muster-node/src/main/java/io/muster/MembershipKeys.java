package io.muster;

import java.util.List;

/** The part of {@link ConfigKeys} that configures membership, the autopilot and leadership. */
final class MembershipKeys {
    /** {@code muster.bootstrap.join}. */
    static final ConfigKeys.Key BOOTSTRAP_JOIN = choice(
            "muster.bootstrap.join",
            ConfigKeys.Default.of("auto"),
            "`true`: join the cluster of `muster.peers` and never form one. `auto`: form the"
                    + " configured cluster, but join if nodes found by bare addresses or discovery already"
                    + " have one.",
            "auto",
            "true");

    /** {@code muster.role}. */
    static final ConfigKeys.Key ROLE = choice(
            "muster.role",
            ConfigKeys.Default.of("voter"),
            "Role of a joining node. A `voter` is promoted once it has caught up; a `learner` is"
                    + " not. A `witness` votes and stores the log, but no state.",
            "voter",
            "learner",
            "witness");

    /** {@code muster.autopilot.readmit}. */
    static final ConfigKeys.Key READMIT = choice(
            "muster.autopilot.readmit",
            ConfigKeys.Default.of("true"),
            "Whether the leader automatically readmits a member that returns without its data.",
            "true",
            "false");

    /** {@code muster.autopilot.repair}. */
    static final ConfigKeys.Key REPAIR = choice(
            "muster.autopilot.repair",
            ConfigKeys.Default.of("true"),
            "Whether this node automatically replaces damaged data from its peers once a majority"
                    + " runs without it. With `false`, it does not start.",
            "true",
            "false");

    /** {@code muster.autopilot.dead-after}. */
    static final ConfigKeys.Key DEAD_AFTER = new ConfigKeys.Key(
            "muster.autopilot.dead-after",
            ConfigKeys.Type.DURATION,
            1,
            366L * 24 * 3600 * 1000,
            List.of(),
            ConfigKeys.Default.computed("never"),
            "How long a member may be silent before the leader removes it permanently. Choose"
                    + " more than any repair takes: a removed node can return only with an empty data" + " directory.");

    /** {@code muster.autopilot.min-voters}. */
    static final ConfigKeys.Key MIN_VOTERS = new ConfigKeys.Key(
            "muster.autopilot.min-voters",
            ConfigKeys.Type.INTEGER,
            1,
            99,
            List.of(),
            ConfigKeys.Default.of("3"),
            "Minimum voters kept when dead members are removed. With three voters, a dead one is"
                    + " removed only after a replacement has joined.");

    /** {@code muster.divergence}. */
    static final ConfigKeys.Key DIVERGENCE = choice(
            "muster.divergence",
            ConfigKeys.Default.of("repair"),
            "What a replica does when its state differs from the majority's: `repair` reinstalls the"
                    + " majority's snapshot, `report` only reports the difference.",
            "repair",
            "report");

    /** {@code muster.leadership.preference}. */
    static final ConfigKeys.Key LEADERSHIP_PREFERENCE = choice(
            "muster.leadership.preference",
            ConfigKeys.Default.of("normal"),
            "`reluctant`: leads only if no other node does. `observer` or `never`: votes but" + " never leads.",
            "normal",
            "reluctant",
            "never",
            "observer");

    /** {@code muster.leadership.priority}. */
    static final ConfigKeys.Key LEADERSHIP_PRIORITY = new ConfigKeys.Key(
            "muster.leadership.priority",
            ConfigKeys.Type.INTEGER,
            0,
            1000,
            List.of(),
            ConfigKeys.Default.of("0"),
            "Leader priority among `normal` nodes. A node with a higher priority takes over after"
                    + " it has been reachable and caught up for five election timeouts.");

    /** {@code muster.leadership.factor}. */
    static final ConfigKeys.Key LEADERSHIP_FACTOR = new ConfigKeys.Key(
            "muster.leadership.factor",
            ConfigKeys.Type.INTEGER,
            2,
            100,
            List.of(),
            ConfigKeys.Default.of("3"),
            "Factor by which a `reluctant` node waits longer than others before it campaigns.");

    /** {@code muster.leadership.transfer-on-stop}. */
    static final ConfigKeys.Key LEADERSHIP_TRANSFER = choice(
            "muster.leadership.transfer-on-stop",
            ConfigKeys.Default.of("true"),
            "Whether a graceful shutdown first transfers leadership, which avoids waiting for an" + " election.",
            "true",
            "false");

    private MembershipKeys() {}

    /** Made here and not there: that class needs these keys to be made. */
    private static ConfigKeys.Key choice(String name, ConfigKeys.Default unset, String meaning, String... words) {
        return new ConfigKeys.Key(name, ConfigKeys.Type.CHOICE, 0, 0, List.of(words), unset, meaning);
    }
}
