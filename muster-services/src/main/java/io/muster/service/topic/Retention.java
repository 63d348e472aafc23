package io.muster.service.topic;

import java.time.Duration;
import java.util.Objects;

/**
 * How long a durable topic keeps its messages.
 *
 * @param maxAge the age at which a message is removed, from 1 ms to 100 years
 * @param maxBytes the most bytes of all messages, counting 128 more for each; at least 1 KiB
 * @param policy what happens to messages that a consumer still needs
 */
public record Retention(Duration maxAge, long maxBytes, Policy policy) {
    /** Seven days and 32 MiB; no message is lost. */
    public static final Retention DEFAULT = new Retention(Duration.ofDays(7), 32L << 20, Policy.REFUSE);

    /** What a topic does at its bounds. */
    public enum Policy {
        /**
         * A message stays until all consumers have handled it. A full topic first removes the handled messages, and
         * then refuses new ones. Without consumers, only age removes messages.
         */
        REFUSE,
        /** The oldest messages are removed, whether or not the consumers have handled them. */
        TRIM
    }

    /** Checks the ranges. */
    public Retention {
        Objects.requireNonNull(policy, "policy");
        if (maxAge.compareTo(Duration.ofMillis(1)) < 0 || maxAge.toDays() > 36_525 || maxBytes < 1024) {
            throw new IllegalArgumentException("a retention of " + maxAge + " and " + maxBytes
                    + " bytes: use 1 ms to 100 years, and at least 1024 bytes");
        }
    }
}
