package io.muster.codec.msgpack;

/** What a {@link Packer} does with a sorted collection whose comparator would be lost in decoding. */
public enum OrderPolicy {
    /**
     * Encodes a sorted collection even if decoding will lose its order. Used for command results, whose bytes must
     * be the same in every Muster version.
     */
    IGNORE,
    /** Rejects a collection that would lose its sort order, by throwing {@link NotEncodableException}. */
    REFUSE,
    /**
     * Preserves a sorted collection's order by encoding its class and comparator, and throws if either is a custom
     * one. Used only to copy values within this JVM.
     */
    KEEP
}
