package io.muster.service.workflow.internal.journal;

import io.muster.Host;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Waits;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** The values that the code has published in one replay, until the writer has them. Only the run's thread uses it. */
final class PublishedValues {
    private final Map<String, Bytes> values = new HashMap<>();
    private final RunWriter writer;
    private final Host host;
    private final Duration delay;
    private long due;

    /** Creates the buffer. A value waits for an entry to carry it for at most {@code delay}. */
    PublishedValues(RunWriter writer, Host host, Duration delay) {
        this.writer = writer;
        this.host = host;
        this.delay = delay;
    }

    void put(String name, Bytes value) {
        values.put(name, value);
    }

    void handOver() {
        if (!values.isEmpty()) {
            due = writer.hasValues() ? due : Waits.deadline(host, delay);
            values.forEach(writer::publish);
            values.clear();
        }
    }

    /** Returns whether the writer has had a value for so long that it needs an entry of its own. */
    boolean overdue() {
        return writer.hasValues() && !Waits.left(host, due).isPositive();
    }
}
