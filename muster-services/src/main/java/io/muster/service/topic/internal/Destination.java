package io.muster.service.topic.internal;

import io.muster.service.internal.EventPosition;
import java.util.List;

/** The service to which an {@link EventRelay} delivers. It takes each position once. Confined to that relay. */
interface Destination {
    /** Returns whether a target belongs to this service. */
    boolean takes(EventOutbox.Target target);

    /** Returns a position up to which all events have arrived, given the oldest ones that wait. */
    EventPosition received(EventOutbox.Target target, List<TopicCommand.Event> waiting);

    /** Delivers at least the first event, and returns how many. Throws {@link io.muster.MusterException} otherwise. */
    int deliver(EventOutbox.Target target, List<TopicCommand.Event> waiting);
}
