package io.muster.node.peer;

import io.muster.wire.HandshakeInfo;
import io.muster.wire.Hello;

/** The outcome of a handshake, as a pure function of the handshake, this node's metadata and its logs. */
enum AdmissionDecision {
    /** The peer is the same process as at its last handshake. */
    KNOWN,
    /**
     * The peer is accepted and must be recorded: it is new, has restarted with the same data directory, or has a
     * directory that the log lists.
     */
    RECORD,
    /**
     * The peer has a new data directory with which other members have readmitted it, but this node's log does not
     * record that yet.
     */
    EXPECT,
    /** The directory is an old copy, or a second process uses a copy of it. */
    ROLLED_BACK,
    /** The peer belongs to another cluster with the same name and node ids. */
    OTHER_CLUSTER,
    /** The peer has lost the directory that this node recorded. */
    OTHER_DIRECTORY;

    /**
     * Decides whether to accept a peer, from its handshake.
     *
     * @param durable whether this node stores its data
     */
    static AdmissionDecision of(Hello theirs, NodeMetadata own, boolean durable, LoggedMembership logs) {
        HandshakeInfo shown = theirs.info();
        long key = theirs.key();
        NodeMetadata.Met known = own.met().get(key);
        NodeMetadata.Met now = directoryOf(theirs);
        boolean quarantined = shown.requestedAdmission().again();
        if (now.equals(known) && !quarantined) {
            return KNOWN;
        }
        boolean same = known != null && known.data() == now.data();
        if (known != null && same && known.contradiction(now, shown.incarnations(), "") != null) {
            return ROLLED_BACK;
        }
        boolean strange = known == null ? logs.recordsOtherDirectory(key, now.data()) : !same;
        if (strange && !quarantined && durable && isForeign(theirs, own, logs)) {
            return OTHER_CLUSTER;
        }
        // Nodes without storage lose everything at each restart. With no leader left to readmit them, they start over.
        boolean volatileRestart = now.starts() == 0 && !durable && logs.leaderless();
        if (!(strange || quarantined) || logs.name(key, now.data()) || volatileRestart) {
            return RECORD;
        }
        boolean ahead = shown.namedAt() > logs.configured(key) || logs.anyGroupRecords(key, now.data());
        return ahead && !quarantined ? EXPECT : OTHER_DIRECTORY;
    }

    static NodeMetadata.Met directoryOf(Hello theirs) {
        return new NodeMetadata.Met(theirs.info().data(), theirs.info().starts(), theirs.incarnation());
    }

    /**
     * Returns whether the peer belongs to another cluster with the same name and node ids. The sign is that each node
     * has recorded a different data directory for the other.
     *
     * <p>Data loss cannot cause that: a node that lost its directory has no old records of its peers, and of two
     * readmitted nodes, the log of the later one lists the other. The only other cause is a copy of a directory from
     * before all other nodes lost theirs.
     */
    private static boolean isForeign(Hello theirs, NodeMetadata own, LoggedMembership logs) {
        long yours = theirs.info().yourData();
        return yours != 0
                && yours != own.data()
                && !own.quarantined()
                && !logs.anyGroupRecords(theirs.key(), theirs.info().data());
    }
}
