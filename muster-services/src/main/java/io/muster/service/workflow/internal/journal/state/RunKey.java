package io.muster.service.workflow.internal.journal.state;

import java.nio.charset.StandardCharsets;
import java.util.UUID;

/** The identity of an execution. Its natural order, by type and then key, is the order of execution lists. */
public record RunKey(String type, String key) implements Comparable<RunKey> {
    @Override
    public int compareTo(RunKey other) {
        int byType = type.compareTo(other.type);
        return byType != 0 ? byType : key.compareTo(other.key);
    }

    @Override
    public String toString() {
        return type + "/" + key;
    }

    /** Returns the run id of a child with this key. It stays the same if the child starts again after a restore. */
    UUID childRunId() {
        return UUID.nameUUIDFromBytes(key.getBytes(StandardCharsets.UTF_8));
    }
}
