package io.muster.config;

import io.muster.codes.ConfigCodes;
import java.security.SecureRandom;
import java.util.HexFormat;

/**
 * The node ids of clients, which have the form {@code NAME~RANDOM}.
 *
 * <p>No member's id contains the separator, so the id alone shows that a node is a client. Many clients share a name,
 * and with it a certificate or a ticket. The random part distinguishes their processes.
 */
public final class ClientIds {
    private static final char SEPARATOR = '~';
    private static final int RANDOM_BYTES = 8;

    private ClientIds() {}

    /** Returns whether a node id is that of a client. */
    public static boolean isClient(String nodeId) {
        return nodeId.indexOf(SEPARATOR) >= 0;
    }

    /** Returns the name that a node's credentials must have: a member's id, or the first part of a client's. */
    public static String nameOf(String nodeId) {
        int end = nodeId.indexOf(SEPARATOR);
        return end < 0 ? nodeId : nodeId.substring(0, end);
    }

    /** Returns a new id with the configured name. A whole id is kept, so that a configuration can be read again. */
    static String read(ConfigValues values) {
        String raw = values.raw(ClusterKeys.NODE_ID);
        String id = raw == null || raw.isBlank() ? "client" : PlainText.of(raw);
        String name = nameOf(id);
        if (!ConfigText.validId(name) || (isClient(id) && !ConfigText.validId(id.substring(name.length() + 1)))) {
            values.error(
                    ConfigCodes.NO_NODE_ID,
                    ClusterKeys.NODE_ID,
                    "'" + ConfigText.shown(id) + "' is not a valid name of a client: use 1 to 128 letters, digits, '.',"
                            + " '_' or '-', or remove the key");
        }
        if (isClient(id)) {
            return id;
        }
        byte[] random = new byte[RANDOM_BYTES];
        new SecureRandom().nextBytes(random);
        return name + SEPARATOR + HexFormat.of().formatHex(random);
    }
}
