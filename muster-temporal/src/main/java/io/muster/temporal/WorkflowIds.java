package io.muster.temporal;

import io.muster.service.internal.Bytes;
import io.muster.service.workflow.internal.ListCursors;
import io.temporal.api.workflow.v1.WorkflowExecutionInfo;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * Maps the name of an execution, {@code type/key}, to its workflow id. Temporal's SQL schemas hold 255 characters, so a
 * longer name is cut and ends with its hash. The memo {@link #MEMO} then has the whole name.
 */
final class WorkflowIds {
    static final String MEMO = "muster.name";

    /** The bytes of a long name that its id begins with. */
    static final int KEPT = 190;

    private static final int BYTES_MAX = 255;

    private WorkflowIds() {}

    static String name(String type, String key) {
        return type + "/" + key;
    }

    static byte[] bytes(String name) {
        return name.getBytes(StandardCharsets.UTF_8);
    }

    static boolean tooLong(String name) {
        return bytes(name).length > BYTES_MAX;
    }

    static String id(String name) {
        if (!tooLong(name)) {
            return name;
        }
        byte[] bytes = bytes(name);
        int end = KEPT;
        // A continuation byte belongs to the character before it.
        while ((bytes[end] & 0xC0) == 0x80) {
            end--;
        }
        return new String(bytes, 0, end, StandardCharsets.UTF_8) + "#"
                + HexFormat.of().formatHex(Bytes.sha256(bytes));
    }

    /** Splits a name. The name of a workflow has no slash. */
    static ListCursors.Position position(String name) {
        int slash = name.indexOf('/');
        return new ListCursors.Position(name.substring(0, Math.max(slash, 0)), name.substring(slash + 1));
    }

    static ListCursors.Position position(WorkflowExecutionInfo info) {
        return position(
                info.getMemo().containsFields(MEMO)
                        ? info.getMemo().getFieldsOrThrow(MEMO).getData().toStringUtf8()
                        : info.getExecution().getWorkflowId());
    }
}
