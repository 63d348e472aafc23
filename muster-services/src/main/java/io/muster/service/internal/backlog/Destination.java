package io.muster.service.internal.backlog;

import io.muster.service.internal.EventPosition;
import java.util.List;

/** The service to which a {@link BacklogRelay} delivers. It takes each position once. Confined to that relay. */
public interface Destination {
    /** Returns whether a target belongs to this service. */
    boolean takes(Backlog.Target target);

    /** Returns a position up to which all events have arrived, given the oldest ones that wait. */
    EventPosition received(Backlog.Target target, List<Event> waiting);

    /** Delivers at least the first event, and returns how many. Throws {@link io.muster.MusterException} otherwise. */
    int deliver(Backlog.Target target, List<Event> waiting);
}
