package io.muster.service.workflow.internal.journal.state;

/** The identity of an execution. Lists are in this order. */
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
}
