package io.muster.transport;

import io.muster.config.ClientIds;
import io.muster.wire.FormatNumber;
import io.muster.wire.HandshakeInfo;
import io.muster.wire.Hello;
import io.muster.wire.WireVersion;
import org.jspecify.annotations.Nullable;

/**
 * The stateless rules that decide from two {@link Hello} messages whether the nodes may connect. Every rejection gives
 * the values of both sides, so one log line is enough to find the mistake.
 */
final class HandshakeRules {
    private HandshakeRules() {}

    /** The reason for rejecting a connection, with a message that gives the conflicting values of both nodes. */
    record Refusal(DisconnectReason reason, String text) {}

    /**
     * Checks the handshake message of an inbound connection. Returns the reason to reject it, or null if it is
     * acceptable. Whether the peer is a member is checked later.
     */
    static @Nullable Refusal accept(LocalNode me, Hello theirs) {
        Refusal refusal = common(me, theirs);
        if (refusal == null && !theirs.expects().isEmpty() && !theirs.expects().equals(me.nodeId())) {
            return wrongNode(theirs.expects(), me.nodeId());
        }
        if (refusal == null && ClientIds.isClient(theirs.nodeId())) {
            boolean asMember = theirs.lane() == Hello.CONTROL || !theirs.info().equals(HandshakeInfo.NONE);
            return asMember
                    ? new Refusal(DisconnectReason.BAD_HELLO, "a client cannot act as a member")
                    : tooOld(me, theirs);
        }
        // A node without data learns of this cluster in any version, so that it forms no second one.
        if (refusal == null && (theirs.lane() != Hello.PROBE || theirs.info().directoryId() != 0)) {
            refusal = tooOld(me, theirs);
        }
        if (refusal == null && theirs.lane() != Hello.PROBE && theirs.key() > me.key()) {
            return new Refusal(
                    DisconnectReason.WRONG_DIRECTION,
                    "node '" + theirs.nodeId() + "' dialled, but '" + me.nodeId() + "' has the smaller key and dials");
        }
        return refusal;
    }

    /**
     * Checks the peer's handshake response on an outbound connection. Returns the reason to reject it, or null if it is
     * acceptable.
     */
    static @Nullable Refusal answer(LocalNode me, Hello theirs, Dial dial) {
        if (theirs.lane() != dial.lane()) {
            return new Refusal(DisconnectReason.BAD_HELLO, "response for a different lane");
        }
        Refusal refusal = common(me, theirs);
        PeerAddress address = dial.address();
        if (refusal == null && address.named() && !theirs.nodeId().equals(address.nodeId())) {
            return wrongNode(address.nodeId(), theirs.nodeId());
        }
        // Any answer to a probe counts, so that a node without data never forms a second cluster beside an old one.
        return refusal != null || theirs.lane() == Hello.PROBE ? refusal : tooOld(me, theirs);
    }

    private static @Nullable Refusal tooOld(LocalNode me, Hello theirs) {
        if (theirs.format() >= FormatNumber.PREVIOUS) {
            return null;
        }
        String remedy = ClientIds.isClient(theirs.nodeId())
                ? "upgrade this client to " + FormatNumber.PREVIOUS_VERSION + " or newer"
                : "first run " + FormatNumber.PREVIOUS_VERSION
                        + " on all members, or stop all and upgrade them together";
        return new Refusal(
                DisconnectReason.NO_COMMON_VERSION,
                "'" + theirs.nodeId() + "' runs a version of Muster that is too old for '" + me.nodeId() + "': "
                        + remedy);
    }

    private static Refusal wrongNode(String expected, String found) {
        return new Refusal(
                DisconnectReason.WRONG_NODE,
                "expected node '" + expected + "' at this address, found '" + found + "'; correct muster.peers");
    }

    private static @Nullable Refusal common(LocalNode me, Hello theirs) {
        if (WireVersion.common(theirs.versionMin(), theirs.versionMax()) == 0) {
            return new Refusal(
                    DisconnectReason.NO_COMMON_VERSION,
                    "wire versions " + WireVersion.MIN + "-" + WireVersion.MAX + " of '" + me.nodeId() + "' and "
                            + theirs.versionMin() + "-" + theirs.versionMax() + " of '" + theirs.nodeId() + "'");
        }
        if (!Hello.plainName(me.clusterName()).equals(Hello.plainName(theirs.clusterName()))) {
            return new Refusal(
                    DisconnectReason.WRONG_CLUSTER,
                    "muster.cluster.name is '" + me.clusterName() + "' at '" + me.nodeId() + "' and '"
                            + theirs.clusterName() + "' at '" + theirs.nodeId() + "'");
        }
        // A client has no cluster id of its own, and compares those of the members.
        boolean mayLearn = (theirs.lane() == Hello.PROBE || me.isClient() || ClientIds.isClient(theirs.nodeId()))
                && (!me.cluster().known() || !theirs.cluster().known());
        if (me.givenUp().contains(theirs.cluster())) {
            return new Refusal(
                    DisconnectReason.GIVEN_UP,
                    "cluster " + theirs.cluster() + " of '" + theirs.nodeId() + "' was abandoned when '" + me.nodeId()
                            + "' created a new cluster from its data: empty the data directory of '" + theirs.nodeId()
                            + "' and start it with muster.bootstrap.join=true");
        }
        if (me.cluster().known() != theirs.cluster().known() && !mayLearn) {
            String starting = me.cluster().known() ? theirs.nodeId() : me.nodeId();
            return new Refusal(DisconnectReason.STARTING, "node '" + starting + "' has not joined a cluster yet");
        }
        if (!me.cluster().equals(theirs.cluster()) && !mayLearn) {
            return new Refusal(
                    DisconnectReason.WRONG_CLUSTER,
                    "cluster id is " + me.cluster() + " at '" + me.nodeId() + "' and " + theirs.cluster() + " at '"
                            + theirs.nodeId()
                            + "': they were first started with different muster.peers."
                            + " To add a node to a"
                            + " running cluster, empty its data directory and start it with"
                            + " muster.bootstrap.join=true");
        }
        return identity(me, theirs);
    }

    private static @Nullable Refusal identity(LocalNode me, Hello theirs) {
        boolean myself = theirs.incarnation() == me.incarnation();
        if (theirs.nodeId().equals(me.nodeId()) && myself && theirs.lane() != Hello.PROBE) {
            return new Refusal(
                    DisconnectReason.WRONG_NODE,
                    "node '" + me.nodeId() + "' reached itself at the address of another node; correct muster.peers");
        }
        if (theirs.nodeId().equals(me.nodeId()) && !myself) {
            return new Refusal(
                    DisconnectReason.DUPLICATE_ID,
                    "two processes have muster.node.id '" + me.nodeId() + "'; give every node its own id");
        }
        if (me.schema() != 0 && theirs.schema() != 0 && me.schema() != theirs.schema()) {
            return new Refusal(
                    DisconnectReason.WRONG_SCHEMA,
                    "replicated commands have the fingerprint " + Long.toHexString(me.schema()) + " at '"
                            + me.nodeId() + "' and " + Long.toHexString(theirs.schema()) + " at '" + theirs.nodeId()
                            + "': deploy the same version, or one that both understand");
        }
        return null;
    }

    /**
     * Describes how a peer's heartbeat interval, election timeout and size limits differ from this node's, or returns
     * an empty string if they match. Such differences are allowed but rarely intended.
     */
    static String differences(TransportConfig config, Hello theirs) {
        StringBuilder text = new StringBuilder();
        LinkTiming timing = config.timing();
        differs(text, "heartbeat interval in ms", timing.heartbeat().toMillis(), theirs.heartbeatMillis());
        differs(text, "election timeout in ms", timing.election().toMillis(), theirs.electionMillis());
        differs(text, "frame limit in bytes", config.bounds().frameBytes(), theirs.frameBytes());
        differs(text, "entry limit in bytes", config.bounds().entryBytes(), theirs.entryBytes());
        return text.toString();
    }

    private static void differs(StringBuilder text, String what, long mine, long theirs) {
        if (mine != theirs && theirs != 0) {
            text.append(text.isEmpty() ? "" : ", ").append(what).append(" is ").append(mine);
            text.append(" here and ").append(theirs).append(" there");
        }
    }
}
