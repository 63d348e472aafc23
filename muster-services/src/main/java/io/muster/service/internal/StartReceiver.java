package io.muster.service.internal;

import java.util.List;

/**
 * Takes the starts that writes have requested, each once. A channel is a sequence of starts with ascending positions.
 * The caller always passes the oldest starts that it does not know to have arrived.
 */
public interface StartReceiver {
    /**
     * An encoded start.
     *
     * @param position its position in its channel
     */
    record Item(EventPosition position, Bytes value) {}

    /** Returns how many of the first items are known to have arrived. */
    int received(String channel, List<Item> items);

    /** Returns the name of the channel of a job or a workflow. */
    static String channel(String group, String type, String queue) {
        return group + "/" + type + "/" + queue;
    }

    /** Returns the last position at which a group has started a type that this node lacks. */
    EventPosition lastOfUnknownTypes(String group);

    /**
     * Delivers at least the first item, and returns how many. Throws {@link io.muster.MusterException} otherwise.
     *
     * @param doubtful the items up to this position may have arrived under another name, and are parked
     */
    int deliver(String channel, List<Item> items, EventPosition doubtful);
}
