package io.muster.service.entity.internal.inbox;

/** The type and id of an entity. */
public record Address(String type, String id) implements Comparable<Address> {
    @Override
    public int compareTo(Address other) {
        int byType = type.compareTo(other.type);
        return byType != 0 ? byType : id.compareTo(other.id);
    }

    long weight() {
        return 100L + type.length() + id.length();
    }

    @Override
    public String toString() {
        return type + " '" + id + "'";
    }
}
