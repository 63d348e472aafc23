package io.muster.service.topic.internal;

import io.muster.service.internal.ServiceGroup;
import io.muster.service.internal.ServiceQuery;
import java.util.List;

/** Answers the clients that apply a share of the heap themselves. The answers make them use the fixed limit. */
final class FormerSpaceQueries {
    record Usage(long total, long others, long growth, boolean trims, boolean consumed) {}

    record Spare(String topic, String type, long bytes) {}

    record Spares(List<Spare> topics) {}

    private FormerSpaceQueries() {}

    static void serve(ServiceGroup<?, ?> group) {
        ServiceQuery.declare(group, "usage", String.class, Usage.class, topic -> new Usage(0, 0, 0, true, true));
        ServiceQuery.declare(group, "handled", String.class, Boolean.class, topic -> false);
        ServiceQuery.declare(group, "spare", String.class, Spares.class, topic -> new Spares(List.of()));
    }
}
