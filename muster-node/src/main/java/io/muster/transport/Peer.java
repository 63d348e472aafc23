package io.muster.transport;

import org.jspecify.annotations.Nullable;

/** Another member's address and its two lanes. It outlives the individual links. */
final class Peer {
    private final String nodeId;
    private final long key;
    private final @Nullable Dial control;
    private final @Nullable Dial bulk;
    private @Nullable Link controlLink;
    private @Nullable Link bulkLink;
    private boolean met;
    private long incarnation;
    /** The previous incarnation, or 0. */
    private long formerIncarnation;

    /**
     * A peer without connections.
     *
     * @param dials whether this node is the one that dials
     */
    Peer(PeerAddress address, boolean dials) {
        this.nodeId = address.nodeId();
        this.key = address.key();
        this.control = dials ? new Dial(address, Lane.CONTROL.code()) : null;
        this.bulk = dials ? new Dial(address, Lane.BULK.code()) : null;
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

    /** Uses another address from the next connect on. */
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
     * Returns whether an incarnation was replaced by the connected one. An ended process cannot reconnect, so two
     * processes then share one id, and would replace each other's connections forever.
     */
    boolean isTwice(long theirs) {
        boolean present = controlLink != null || bulkLink != null;
        return present && theirs == formerIncarnation && theirs != incarnation;
    }

    /** Whether another process than this one is connected. */
    boolean isOther(long theirs) {
        return (controlLink != null || bulkLink != null) && theirs != incarnation;
    }

    /** Records the peer's incarnation, and returns true if it differs from that of the open links. */
    boolean isAnotherLife(long theirs) {
        boolean another = met && theirs != incarnation;
        if (another) {
            formerIncarnation = incarnation;
        }
        met = true;
        incarnation = theirs;
        return another;
    }
}
