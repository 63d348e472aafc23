package io.muster.service.management;

import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * An event that a node has observed.
 *
 * @param id the node's start time in milliseconds, a hyphen, and a number that rises by one with each event
 * @param time when it happened, by the node's clock
 * @param type the simple name of a {@link io.muster.ClusterEvent}, {@link #CHANGE} or {@link #GAP}
 * @param fields the details
 */
public record ManagementEvent(String id, Instant time, String type, Map<String, Object> fields) {
    /** The type of a change through the management API; the fields are those of the audit log. */
    public static final String CHANGE = "Change";

    /** The type that replaces lost events. The field {@code missed} is their number, or -1 after a restart. */
    public static final String GAP = "Gap";

    /** Copies the fields. */
    public ManagementEvent {
        fields = Collections.unmodifiableMap(new LinkedHashMap<>(fields));
    }
}
