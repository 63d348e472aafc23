package io.muster.node.peer;

import io.muster.wire.HandshakeInfo;
import io.muster.wire.Hello;

/** The outcome of a handshake, as a pure function of the handshake, this node's metadata and its logs. */
enum AdmissionDecision {
    /** Accept the peer without storing anything, because it is the same process as at its last handshake. */
    KNOWN,
    /**
     * Accept the peer and store its identity in this node's metadata. Applies if the peer connects for the first time,
     * has restarted with the same data directory, or has a data directory whose id the log lists.
     */
    RECORD,
    /**
     * Accept the peer provisionally. The peer lost its data and has rejoined the cluster with a new data directory, but
     * this node's log does not contain that configuration change yet.
     */
    EXPECT,
    /**
     * Reject the peer, because it runs on an old copy of its data directory or because two processes run on copies of
     * the same directory.
     */
    ROLLED_BACK,
    /** Reject the peer, because it belongs to another cluster that uses the same cluster name and node ids. */
    OTHER_CLUSTER,
    /**
     * Reject the peer, because it no longer has the data directory that this node recorded for it. The leader must
     * first add the peer again with its new directory.
     */
    OTHER_DIRECTORY;

    /**
     * Decides whether to accept a connecting peer. The data directory that the peer presents in its handshake is
     * compared with the one recorded in this node's metadata and Raft logs.
     *
     * @param durable true if this node stores its data on disk, false if it runs in memory only
     */
    static AdmissionDecision of(Hello theirs, NodeMetadata own, boolean durable, LoggedMembership logs) {
        HandshakeInfo handshake = theirs.info();
        long key = theirs.key();
        NodeMetadata.PeerIdentity known = own.peers().get(key);
        NodeMetadata.PeerIdentity now = directoryOf(theirs);
        boolean quarantined = handshake.requestedAdmission().isQuarantined();
        if (now.isSameProcess(known) && !quarantined) {
            return KNOWN;
        }
        boolean same = known != null && known.directoryId() == now.directoryId();
        if (known != null && same && known.rollbackEvidence(now, handshake.incarnations(), "") != null) {
            return ROLLED_BACK;
        }
        boolean replaced = known == null ? logs.recordsOtherDirectory(key, now.directoryId()) : !same;
        if (replaced && !quarantined && durable && isForeign(theirs, own, logs)) {
            return OTHER_CLUSTER;
        }
        // Accepts the new directory if no leader is left to readmit the peer. Nodes without storage lose everything at
        // each restart, so they start over.
        boolean volatileRestart = now.starts() == 0 && !durable && logs.leaderless();
        if (!(replaced || quarantined) || logs.confirmsDirectory(key, now.directoryId()) || volatileRestart) {
            return RECORD;
        }
        boolean ahead = handshake.membershipVersion() > logs.membershipVersion(key)
                || logs.anyGroupRecords(key, now.directoryId());
        // A group without a leader readmits nobody. It must not keep the peer from the entries that end its quarantine.
        boolean readmitted =
                quarantined ? replaced && logs.withLeaders().confirmsDirectory(key, now.directoryId()) : ahead;
        return readmitted ? EXPECT : OTHER_DIRECTORY;
    }

    static NodeMetadata.PeerIdentity directoryOf(Hello theirs) {
        return new NodeMetadata.PeerIdentity(
                theirs.info().directoryId(), theirs.info().starts(), theirs.incarnation());
    }

    /**
     * Returns whether the peer belongs to a different cluster that uses the same cluster name and node ids. That is
     * assumed if each of the two nodes has recorded a wrong data directory id for the other.
     *
     * <p>Data loss within one cluster cannot cause such a mutual mismatch. A node that loses its directory also loses
     * the ids that it recorded for its peers. If both nodes lost their data, the one that rejoined later has the
     * other's new id in its log. The only other cause is a node that runs on an old copy of its directory, after all
     * other nodes have replaced their directories.
     */
    private static boolean isForeign(Hello theirs, NodeMetadata own, LoggedMembership logs) {
        long expectedId = theirs.info().peerDirectoryId();
        return expectedId != 0
                && expectedId != own.directoryId()
                && !own.quarantined()
                && !logs.anyGroupRecords(theirs.key(), theirs.info().directoryId());
    }
}
