package io.muster.transport;

import io.muster.wire.Hello;
import org.jspecify.annotations.Nullable;

/** Another member's address and its two lanes. It outlives the individual links. */
final class Peer {
    private final String nodeId;
    private final long key;
    private final boolean client;
    private final @Nullable Dial control;
    private final @Nullable Dial bulk;
    private @Nullable Link controlLink;
    private @Nullable Link bulkLink;
    private boolean met;
    private long incarnation;
    /** The id of the peer's previous process, or 0 if none is known. A node's process gets a new id at each restart. */
    private long formerIncarnation;

    /**
     * Creates a peer that has no connections yet.
     *
     * @param dials true if the local node opens the connections to this peer, false if it accepts them
     * @param raft false if either node is a client, which needs no lane for Raft messages
     */
    Peer(PeerAddress address, boolean dials, boolean raft) {
        this.nodeId = address.nodeId();
        this.key = address.key();
        this.client = false;
        this.control = dials && raft ? new Dial(address, Lane.CONTROL.code()) : null;
        this.bulk = dials ? new Dial(address, Lane.BULK.code()) : null;
    }

    /** Creates a client of this member, which has no address. */
    Peer(Hello client) {
        this.nodeId = client.nodeId();
        this.key = client.key();
        this.client = true;
        this.control = null;
        this.bulk = null;
    }

    boolean isClient() {
        return client;
    }

    String nodeId() {
        return nodeId;
    }

    long key() {
        return key;
    }

    @Nullable
    Dial dial(Lane lane) {
        return lane == Lane.CONTROL ? control : bulk;
    }

    /** Changes the address for future connection attempts. Open connections are kept. */
    void move(PeerAddress address) {
        for (Lane lane : Lane.values()) {
            Dial dial = dial(lane);
            if (dial != null) {
                dial.move(address);
            }
        }
    }

    @Nullable
    Link link(Lane lane) {
        return lane == Lane.CONTROL ? controlLink : bulkLink;
    }

    void link(Lane lane, @Nullable Link link) {
        if (lane == Lane.CONTROL) {
            controlLink = link;
        } else {
            bulkLink = link;
        }
    }

    /**
     * Returns whether two running processes appear to use this peer's node id. {@code theirs} identifies the connecting
     * process, and changes at each restart.
     *
     * <p>The result is true if a newer process has taken over the node id from the connecting one and is still
     * connected. Accepting both would let them disconnect each other forever.
     */
    boolean isDuplicateProcess(long theirs) {
        boolean present = controlLink != null || bulkLink != null;
        return present && theirs == formerIncarnation && theirs != incarnation;
    }

    /**
     * Returns whether this peer is currently connected from a different process than {@code theirs}, an id that changes
     * at each restart.
     */
    boolean isConnectedAsOther(long theirs) {
        return (controlLink != null || bulkLink != null) && theirs != incarnation;
    }

    /**
     * Records the process id (incarnation) from a peer's handshake. Returns true if it differs from that of the
     * previous handshake, which means that the peer has restarted.
     */
    boolean recordIncarnation(long theirs) {
        boolean another = met && theirs != incarnation;
        if (another) {
            formerIncarnation = incarnation;
        }
        met = true;
        incarnation = theirs;
        return another;
    }
}
