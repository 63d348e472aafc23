package io.muster.wire;

/**
 * The handshake message that both sides send when a connection opens.
 *
 * @param versionMin oldest wire version that it speaks
 * @param versionMax newest wire version that it speaks
 * @param cluster its cluster, or {@link ClusterId#UNKNOWN}
 * @param clusterName name of its cluster, from its configuration
 * @param nodeId its id
 * @param key {@link NodeKey} of the id
 * @param incarnation a number that changes with every restart
 * @param lane {@link #CONTROL}, {@link #BULK} or {@link #PROBE}
 * @param expects the node id that the dialling side expects at the address; empty if unknown or in a response
 * @param frameBytes longest frame that it takes
 * @param entryBytes largest entry that it takes
 * @param heartbeatMillis its heartbeat interval
 * @param electionMillis its election timeout
 * @param schema fingerprint of its commands, 0 if it has none to compare
 * @param format its {@link FormatNumber}, or 0 if it announces none
 * @param info the description of its data directory and role
 */
public record Hello(
        int versionMin,
        int versionMax,
        ClusterId cluster,
        String clusterName,
        String nodeId,
        long key,
        long incarnation,
        int lane,
        String expects,
        int frameBytes,
        int entryBytes,
        long heartbeatMillis,
        long electionMillis,
        long schema,
        int format,
        HandshakeInfo info) {
    /** The connection type code, sent in the handshake, of a connection for Raft messages. */
    public static final int CONTROL = 0;
    /**
     * The connection type code, sent in the handshake, of a connection for forwarded writes, snapshots and other
     * non-Raft traffic.
     */
    public static final int BULK = 1;
    /**
     * The connection type code, sent in the handshake, of a connection that only asks which node listens at an address.
     */
    public static final int PROBE = 2;
    /** The maximum length of a node id or cluster name, in characters. */
    public static final int NAME_MAX = 255;

    /** Validates the fields of this handshake message, which may come from an untrusted peer. */
    public Hello {
        if (versionMin < 1 || versionMax < versionMin) {
            throw new IllegalArgumentException("wire versions " + versionMin + " to " + versionMax);
        }
        checkName("cluster name", clusterName, false);
        checkName("node id", nodeId, false);
        checkName("expected node id", expects, true);
        if (lane < CONTROL || lane > PROBE) {
            throw new IllegalArgumentException("lane " + lane);
        }
        if (key != NodeKey.of(nodeId)) {
            throw new IllegalArgumentException("node key does not belong to the node id");
        }
        if (frameBytes < 1 || entryBytes < 1 || heartbeatMillis < 0 || electionMillis < 0) {
            throw new IllegalArgumentException("negative limit or timing");
        }
    }

    static void checkName(String what, String name, boolean mayBeEmpty) {
        boolean odd = name.length() > NAME_MAX || name.codePoints().anyMatch(Character::isISOControl);
        if (odd || (!mayBeEmpty && name.isBlank())) {
            throw new IllegalArgumentException(
                    what + " is blank, has a control character or is longer than " + NAME_MAX + " characters");
        }
    }

    /**
     * Strips quotes and a trailing {@code #} comment from a cluster name before it is compared. A peer may still send
     * such a name if its data directory was created with it.
     */
    public static String plainName(String clusterName) {
        return clusterName
                .replaceAll("\\s#.*|[\"'\u201c\u201d\u2018\u2019]", "")
                .strip();
    }
}
