package io.muster.node.loop;

import io.muster.duty.ConfinedTo;
import io.muster.node.telemetry.NodeTelemetry;
import io.muster.raft.Entry;
import io.muster.spi.Tracer;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Measures the time from a leader's append to its commit, for the histogram and for traced writes. */
@ConfinedTo("loop")
final class CommitTimer {
    /**
     * A latency measurement that started at {@code since} and ends when log index {@code index} is committed. There is
     * one for each appended batch, and one with a span for each traced entry. The leader limits its uncommitted
     * entries, so the number of measurements is bounded too.
     */
    private record Pending(long index, long since, Tracer.@Nullable Span span) {}

    private final GroupContext group;
    private final NodeTelemetry telemetry;
    private final ArrayDeque<Pending> pending = new ArrayDeque<>();

    CommitTimer(GroupContext group) {
        this.group = group;
        this.telemetry = group.node().metrics().telemetry();
    }

    void appended(List<Entry> entries) {
        long now = group.environment().nanoTime();
        if (telemetry.tracesWrites()) {
            for (Entry entry : entries) {
                Tracer.Span span = telemetry.startWrite("muster.commit", group.name(), entry);
                if (span != null) {
                    pending.addLast(new Pending(entry.index(), now, span));
                }
            }
        }
        pending.addLast(new Pending(entries.getLast().index(), now, null));
    }

    void committed(long index) {
        while (!pending.isEmpty() && pending.getFirst().index <= index) {
            Pending done = pending.removeFirst();
            if (done.span == null) {
                telemetry.commit().record(group.environment().nanoTime() - done.since);
            } else {
                done.span.end(null);
            }
        }
    }

    void leadershipEnded() {
        for (Pending lost : pending) {
            if (lost.span != null) {
                lost.span.end("the leadership ended before the commit");
            }
        }
        pending.clear();
    }
}
