package io.muster.transport;

import io.muster.tls.TlsFailure;
import io.muster.wire.FrameException;
import org.jspecify.annotations.Nullable;

/**
 * The reason why a connection ended or could not be established. Each has a counter in {@link TransportStats} and a
 * code, which is logged as {@code MUSTER-nnnn} and sent to the peer in a goodbye frame. Codes are never reused.
 *
 * <p>Two related codes are logged without ending a connection: MUSTER-0340 (two members have different timing or
 * limits) and MUSTER-0341 (connections temporarily cannot be accepted).
 */
public enum DisconnectReason {
    /** MUSTER-0300: the peer closed the connection without a goodbye, as happens when its process dies. */
    CLOSED_BY_PEER(300, Kind.OUTAGE),
    /** MUSTER-0301: the connection was reset, or a write failed. */
    RESET(301, Kind.OUTAGE),
    /** MUSTER-0302: nothing arrived in time, or a large frame stalled. The peer hangs or the network path is down. */
    IDLE(302, Kind.OUTAGE),
    /**
     * MUSTER-0303: the connection was replaced by a newer one of the same type with the same peer, for example after a
     * restart.
     */
    REPLACED(303, Kind.ROUTINE),
    /** MUSTER-0304: a node is shutting down. */
    STOPPING(304, Kind.OUTAGE),
    /** MUSTER-0305: the peer has been removed from the list of peers. */
    REMOVED(305, Kind.OUTAGE),
    /** MUSTER-0306: nothing listens at the address, or there is no route. */
    UNREACHABLE(306, Kind.OUTAGE),
    /** MUSTER-0307: the connection attempt timed out. */
    CONNECT_TIMEOUT(307, Kind.OUTAGE),
    /** MUSTER-0308: the host name has no address, or the resolver did not answer in time. */
    UNRESOLVED(308, Kind.UNUSUAL),
    /**
     * MUSTER-0309: the connection was opened only to learn which node listens at an address, and that node has
     * answered.
     */
    IDENTIFIED(309, Kind.ROUTINE),
    /** MUSTER-0310: the handshake did not complete in time (half-open connection, slowloris). */
    HANDSHAKE_TIMEOUT(310, Kind.UNUSUAL),
    /** MUSTER-0311: the first bytes are not Muster's protocol, for example a port scan, HTTP or TLS. */
    BAD_MAGIC(311, Kind.PERSISTENT),
    /** MUSTER-0312: the handshake is malformed or unexpected. */
    BAD_HELLO(312, Kind.PERSISTENT),
    /** MUSTER-0313: the versions of Muster on the two nodes cannot work together. Upgrade the older node. */
    NO_COMMON_VERSION(313, Kind.PERSISTENT),
    /** MUSTER-0314: the peer has a different {@code muster.cluster.name} or cluster id. */
    WRONG_CLUSTER(314, Kind.PERSISTENT),
    /** MUSTER-0315: the connecting node is not in the accepting node's list of peers. */
    UNKNOWN_MEMBER(315, Kind.UNUSUAL),
    /** MUSTER-0316: an unexpected node answers at this address. */
    WRONG_NODE(316, Kind.PERSISTENT),
    /** MUSTER-0317: another process uses the id of this node, or two processes use the id of a peer. */
    DUPLICATE_ID(317, Kind.PERSISTENT),
    /** MUSTER-0318: the applications on the two nodes define different sets of replicated commands. */
    WRONG_SCHEMA(318, Kind.PERSISTENT),
    /**
     * MUSTER-0319: a connection limit is reached: on all connections, on unfinished handshakes, or on connections from
     * one address.
     */
    TOO_MANY(319, Kind.UNUSUAL),
    /**
     * MUSTER-0320: the wrong node opened the connection. Of two members, only the one whose node id has the smaller
     * hash may do so.
     */
    WRONG_DIRECTION(320, Kind.PERSISTENT),
    /**
     * MUSTER-0321: a member has a different data directory than before, so it may have lost its votes and log entries.
     * It cannot vote or lead until the leader accepts it back into the cluster.
     */
    OTHER_DATA(321, Kind.UNUSUAL),
    /** MUSTER-0322: the member's data directory was rolled back, for example by restoring a backup. */
    OLD_DATA(322, Kind.UNUSUAL),
    /**
     * MUSTER-0323: the peer still belongs to the old cluster, which this node left when a forced recovery created a new
     * cluster from its data.
     */
    GIVEN_UP(323, Kind.PERSISTENT),
    /** MUSTER-0324: one of the nodes has no cluster yet, because it still asks its peers for theirs. */
    STARTING(324, Kind.ROUTINE),
    /** MUSTER-0330: the bytes are not a valid frame. */
    BAD_FRAME(330, Kind.PERSISTENT),
    /** MUSTER-0331: a received frame, or a log entry or text in it, exceeds its size limit. */
    TOO_LARGE(331, Kind.PERSISTENT),
    /** MUSTER-0332: a received frame carries a Raft term higher than any correct peer can have reached. */
    ABSURD_TERM(332, Kind.PERSISTENT),
    /** MUSTER-0333: one side requires TLS, and the other has no secret or certificate. */
    TLS_REQUIRED(333, Kind.PERSISTENT),
    /** MUSTER-0334: the peer has a different secret, or a certificate from a CA that is not trusted. */
    UNTRUSTED(334, Kind.PERSISTENT),
    /** MUSTER-0335: a certificate has expired or is not valid yet. */
    CERTIFICATE_EXPIRED(335, Kind.PERSISTENT),
    /** MUSTER-0336: the peer's certificate belongs to another node id. */
    WRONG_CERTIFICATE(336, Kind.PERSISTENT),
    /** MUSTER-0337: the bytes are not valid TLS 1.3, or the TLS handshake exceeds a limit. */
    TLS_FAILED(337, Kind.UNUSUAL),
    /**
     * MUSTER-0728: the peer presented no authentication ticket (a credential such as a JWT), or its ticket was refused.
     */
    TICKET_REFUSED(728, Kind.PERSISTENT),
    /**
     * MUSTER-0729: a connected peer's authentication ticket (a credential such as a JWT) has expired or was revoked.
     */
    TICKET_EXPIRED(729, Kind.UNUSUAL);

    /** How serious a reason is. */
    enum Kind {
        /** The end belongs to the normal operation of connections. */
        ROUTINE,
        /** The peer is down, stopping, removed or out of reach. */
        OUTAGE,
        /** An operator should know of the fault, but a retry may succeed. */
        UNUSUAL,
        /** A retry will fail too, as with a misconfiguration. */
        PERSISTENT
    }

    private final int code;
    final Kind kind;

    DisconnectReason(int code, Kind kind) {
        this.code = code;
        this.kind = kind;
    }

    /** {@return the numeric code used in logs and goodbye frames} */
    public int code() {
        return code;
    }

    /** {@return the code as it is logged, such as {@code MUSTER-0302}} */
    public String label() {
        return "MUSTER-0" + code;
    }

    /** Returns whether this reason will not go away by retrying the connection, as with a misconfiguration. */
    boolean isPersistent() {
        return kind == Kind.PERSISTENT;
    }

    static DisconnectReason of(TlsFailure failure) {
        return switch (failure.kind()) {
            case PLAIN -> TLS_REQUIRED;
            case UNTRUSTED -> UNTRUSTED;
            case EXPIRED -> CERTIFICATE_EXPIRED;
            case WRONG_NODE -> WRONG_CERTIFICATE;
            case PROTOCOL -> TLS_FAILED;
        };
    }

    static DisconnectReason of(FrameException failure, boolean established) {
        return switch (failure.reason()) {
            case TOO_LARGE -> TOO_LARGE;
            case ABSURD_TERM -> ABSURD_TERM;
            case BAD_HELLO -> BAD_HELLO;
            case WRONG_LENGTH, NOT_A_FRAME, UNKNOWN_KIND, MISPLACED_KIND, CHECKSUM, BAD_VALUE, BAD_RECORD ->
                established ? BAD_FRAME : BAD_HELLO;
        };
    }

    /** Returns the reason for the code in a goodbye frame, or null if this build does not know it. */
    static @Nullable DisconnectReason of(int code) {
        for (DisconnectReason reason : values()) {
            if (reason.code == code) {
                return reason;
            }
        }
        return null;
    }
}
