package io.muster.service.internal.problems;

import io.muster.MusterNode;
import java.util.concurrent.atomic.LongAdder;

/** Counts work as it joins the list of problems, so that an alert can fire although earlier failures are listed. */
public final class NewFailures {
    private NewFailures() {}

    /** Returns the counter of a node. */
    public static LongAdder counter(MusterNode node) {
        return node.telemetry().counter("muster_work_failures_total");
    }
}
