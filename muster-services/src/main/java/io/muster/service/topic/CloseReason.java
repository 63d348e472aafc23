package io.muster.service.topic;

/** Why a {@link Subscription}, or a channel between a producer and a subscriber, has ended. */
public enum CloseReason {
    /** The application closed it. */
    CLOSED,
    /** The node is stopping. */
    STOPPED,
    /**
     * A transient subscriber fell too far behind. Its waiting messages were dropped, or given to their producer's sink.
     */
    TOO_SLOW,
    /** A transient subscriber got a message of another type, or one that it cannot decode. */
    WRONG_TYPE,
    /** The other end does not exist, or its node is unreachable. */
    NOT_FOUND,
    /** The options of one end exclude the node of the other. */
    NOT_ALLOWED,
    /** The producer already has its maximum number of consumers. */
    NO_CAPACITY
}
