package io.muster.node.peer;

import io.muster.wire.ClusterTraits;
import io.muster.wire.HandshakeInfo;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The durable identity of this node's data directory and of the peers that it has met.
 *
 * <p>Members use it to detect a node that returns without what it acknowledged: with a new directory or with an old
 * copy.
 *
 * @param directoryId the random id of the data directory
 * @param starts the number of starts with this directory; 0 without storage
 * @param quarantined whether members have rejected this directory, so that the node must not vote until it is
 *     readmitted
 * @param joins whether the node joined an existing cluster, and so must not bootstrap one
 * @param peers the recorded peers, by node key
 * @param witness whether a witness has made this directory, so that there is no state in it
 * @param hasBeenReady whether a node that has joined was ready once with this directory, which all its groups then
 *     recorded
 * @param readmissionVersion the sum of the configuration indexes at the last readmission, or 0; stored because after a
 *     restart the log may not show them as committed
 * @param incarnations the ids of the latest incarnations, newest first
 * @param traits what this node knows of its cluster's origin
 */
public record NodeMetadata(
        long directoryId,
        long starts,
        boolean quarantined,
        boolean joins,
        Map<Long, PeerIdentity> peers,
        boolean witness,
        boolean hasBeenReady,
        long readmissionVersion,
        List<Long> incarnations,
        ClusterTraits traits) {
    /**
     * The maximum number of peers whose data directory ids the metadata stores. It exceeds the maximum cluster size.
     */
    static final int PEERS_MAX = 240;

    /**
     * The maximum number of run ids that the metadata stores. The node generates a random run id at each startup.
     *
     * <p>Each peer remembers the run id that it saw last. An old copy of the data directory does not contain that id,
     * which lets the peer recognize the copy. A copy goes undetected if it is started more than this many times before
     * it connects to the peer.
     */
    static final int INCARNATIONS_MAX = 32;

    /**
     * What a peer reported at its last handshake: the id of its data directory, how many times it has been started with
     * that directory, and the random id of its running process.
     *
     * @param services a hash of the commands of Muster's services that both nodes knew then, or 0 if that is unknown
     */
    public record PeerIdentity(long directoryId, long starts, long incarnation, int services) {
        public PeerIdentity(long directoryId, long starts, long incarnation) {
            this(directoryId, starts, incarnation, 0);
        }

        PeerIdentity withServices(int hash) {
            return new PeerIdentity(directoryId, starts, incarnation, hash);
        }

        boolean isSameProcess(@Nullable PeerIdentity other) {
            return other != null && equals(other.withServices(services));
        }

        /**
         * Checks whether a peer runs on an old or duplicate copy of its data directory, by comparing its new handshake
         * with its previous one. Returns the evidence as text, or null if there is none.
         *
         * <p>An old copy normally reports too few startups, but repeated restarts can hide that. This method therefore
         * also compares the random id that each run of the peer generates.
         *
         * @param earlier the ids of the peer's earlier runs, newest first
         * @param recordedBy the id of the node that recorded the previous handshake, for the returned text
         */
        @Nullable
        String rollbackEvidence(PeerIdentity now, List<Long> earlier, String recordedBy) {
            if (incarnation == now.incarnation) {
                return null;
            }
            if (starts == Long.MAX_VALUE) {
                return "it lacks entries that it had acknowledged";
            }
            String recorded = "'" + recordedBy + "' has met another process at its start " + starts;
            if (now.starts <= starts) {
                return recorded + ", and this is start " + now.starts;
            }
            // Finds no evidence if the list does not reach back far enough. It is empty if the peer's version has no
            // incarnations in its handshake.
            long back = now.starts - starts - 1;
            return back >= earlier.size() || earlier.get((int) back) == incarnation
                    ? null
                    : recorded + ", which this directory does not record";
        }
    }

    public NodeMetadata {
        peers = Collections.unmodifiableMap(new TreeMap<>(peers));
        incarnations = List.copyOf(incarnations);
    }

    public static NodeMetadata fresh(long directoryId, boolean joins) {
        return new NodeMetadata(directoryId, 0, false, joins, Map.of(), false, false, 0, List.of(), ClusterTraits.NONE);
    }

    /**
     * Returns a copy of this metadata that records one more startup of the node. {@code incarnation}, the random id of
     * this run of the process, is added to the list of recent runs.
     */
    public NodeMetadata started(long incarnation) {
        List<Long> next = Stream.concat(Stream.of(incarnation), incarnations.stream())
                .limit(INCARNATIONS_MAX)
                .toList();
        return new NodeMetadata(
                directoryId,
                starts + 1,
                quarantined,
                joins,
                peers,
                witness,
                hasBeenReady,
                readmissionVersion,
                next,
                traits);
    }

    /**
     * Returns a copy of this metadata with the data directory id {@code newId}. The copy records the current startup
     * as the node's first with that directory.
     */
    public NodeMetadata withDirectoryId(long newId) {
        return new NodeMetadata(
                newId,
                1,
                quarantined,
                joins,
                peers,
                witness,
                false,
                0,
                incarnations.stream().limit(1).toList(),
                traits);
    }

    /** Returns the random id that was generated at this node's most recent start, or 0 if no start is recorded. */
    public long incarnation() {
        return incarnations.isEmpty() ? 0 : incarnations.getFirst();
    }

    /**
     * Returns the metadata for a data directory that has turned out to be an old copy. The directory gets a new id, and
     * the node must not vote until the leader adds it to the cluster again.
     */
    public NodeMetadata renewed(long newId) {
        return withDirectoryId(newId).inQuarantine();
    }

    /**
     * Returns whether this node's entry in a group's configuration refers to the node's current data directory, as
     * opposed to an earlier directory that was lost.
     *
     * <p>A group's first configuration may record no directory id. The result is then true if the node bootstrapped the
     * cluster with its current directory. For a static group, it is also true if the node {@link #hasBeenReady}.
     *
     * @param loggedId the directory id in the configuration, or 0
     */
    public boolean refersToThisDirectory(int group, long loggedId) {
        return loggedId == 0 ? !joins || (group >= 0 && hasBeenReady) : loggedId == directoryId;
    }

    /** Returns whether this node has joined an existing cluster, and has never been ready with this directory. */
    public boolean isJoining() {
        return joins && !hasBeenReady;
    }

    /** Returns a copy of this metadata in which the node {@link #hasBeenReady}. */
    public NodeMetadata afterReadiness() {
        return new NodeMetadata(
                directoryId,
                starts,
                quarantined,
                joins,
                peers,
                witness,
                true,
                readmissionVersion,
                incarnations,
                traits);
    }

    /**
     * Returns whether a peer's handshake proves that this node has lost its data or runs on an old copy. Called when
     * the local log lists this node as the only voter, but an unknown peer reports a newer configuration.
     */
    boolean isDataLossProven(HandshakeInfo handshake) {
        // A different directory id alone is no proof: it could come from a misconfigured cluster with the same names.
        return quarantined || handshake.peerDirectoryId() == directoryId;
    }

    /**
     * Returns a copy of this metadata which records that the node has lost its log. The node then must not vote or form
     * a new cluster until the leader adds it to the cluster again.
     */
    public NodeMetadata afterDataLoss() {
        return new NodeMetadata(directoryId, starts, true, true, peers, false, false, 0, incarnations, traits);
    }

    /**
     * Returns a copy of this metadata which records that the cluster has rejected this node's data directory. The node
     * no longer counts as an initial voter, and must not vote until the leader adds it to the cluster again.
     */
    NodeMetadata inQuarantine() {
        return new NodeMetadata(
                directoryId, starts, true, true, peers, witness, false, readmissionVersion, incarnations, traits);
    }

    /**
     * Returns a copy of this metadata which allows the node to vote again, because it has rejoined the cluster after a
     * data loss. {@code version} tells how recently it rejoined: it is the sum of the log indexes of the
     * configuration entries that list the node again.
     */
    NodeMetadata readmitted(long version) {
        return new NodeMetadata(
                directoryId, starts, false, joins, peers, witness, hasBeenReady, version, incarnations, traits);
    }

    public NodeMetadata ofWitness(boolean asWitness) {
        return new NodeMetadata(
                directoryId,
                starts,
                quarantined,
                joins,
                peers,
                asWitness,
                hasBeenReady,
                readmissionVersion,
                incarnations,
                traits);
    }

    public NodeMetadata withPeer(long key, PeerIdentity peer) {
        Map<Long, PeerIdentity> next = new TreeMap<>(peers);
        next.put(key, peer);
        return withPeers(next);
    }

    NodeMetadata withoutPeer(long key) {
        Map<Long, PeerIdentity> next = new TreeMap<>(peers);
        next.remove(key);
        return withPeers(next);
    }

    private NodeMetadata withPeers(Map<Long, PeerIdentity> next) {
        return new NodeMetadata(
                directoryId,
                starts,
                quarantined,
                joins,
                next,
                witness,
                hasBeenReady,
                readmissionVersion,
                incarnations,
                traits);
    }

    public NodeMetadata withTraits(ClusterTraits known) {
        return new NodeMetadata(
                directoryId,
                starts,
                quarantined,
                joins,
                peers,
                witness,
                hasBeenReady,
                readmissionVersion,
                incarnations,
                known);
    }
}
