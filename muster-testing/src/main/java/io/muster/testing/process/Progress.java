package io.muster.testing.process;

import io.muster.testing.scale.Timeouts;
import java.time.Duration;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;

/** Counts the responses that the callers of a run have received. Thread-safe. */
public final class Progress {
    private static final Duration TIMEOUT = Timeouts.minutes(1);
    private static final int UNEXPECTED_KEPT = 20;

    private final Map<Verdict, Long> outcomes = new EnumMap<>(Verdict.class);
    /** The responses that the service's HTTP API is not allowed to give, each mapped to the first node that gave it. */
    private final SequencedMap<String, String> unexpected = new LinkedHashMap<>();

    private long acknowledged;
    private long lastAcknowledgedAt = System.nanoTime();
    private long longestGapNanos;
    // The longest time without an acknowledged write since the last call of takeGap().
    private long recentGapNanos;
    private boolean running = true;

    Progress() {}

    synchronized void answered(NodeProcess node, Answer answer) {
        Verdict verdict = answer.verdict();
        outcomes.merge(verdict, 1L, Long::sum);
        if (verdict == Verdict.UNEXPECTED && unexpected.size() < UNEXPECTED_KEPT) {
            unexpected.putIfAbsent(answer.toString(), node.id());
        }
    }

    synchronized void acknowledged() {
        gap();
        acknowledged++;
    }

    private void gap() {
        long now = System.nanoTime();
        longestGapNanos = Math.max(longestGapNanos, now - lastAcknowledgedAt);
        recentGapNanos = Math.max(recentGapNanos, now - lastAcknowledgedAt);
        lastAcknowledgedAt = now;
    }

    synchronized void stop() {
        if (running) {
            gap();
        }
        running = false;
    }

    synchronized boolean running() {
        return running;
    }

    /**
     * Returns the number of acknowledged writes.
     *
     * @return the count so far
     */
    public synchronized long writes() {
        return acknowledged;
    }

    /**
     * Waits for further acknowledged writes, which shows that the cluster makes progress despite a fault.
     *
     * @param more number of additional writes
     * @throws AssertionError if they are not acknowledged within a minute
     */
    public void await(int more) {
        long goal = writes() + more;
        Await.until(more + " more writes were acknowledged", TIMEOUT, () -> writes() >= goal);
    }

    /**
     * Returns the longest time without an acknowledged write since the previous call of this method, including the time
     * since the last write. Call it before and after a fault to measure the outage.
     *
     * @return the longest gap
     */
    public synchronized Duration takeGap() {
        long longest = Math.max(recentGapNanos, System.nanoTime() - lastAcknowledgedAt);
        recentGapNanos = 0;
        return Duration.ofNanos(longest);
    }

    /**
     * Returns how many responses so far had the given outcome.
     *
     * @param verdict the outcome to count, such as success or definite failure
     * @return the count so far
     */
    public synchronized long count(Verdict verdict) {
        return outcomes.getOrDefault(verdict, 0L);
    }

    synchronized Map<Verdict, Long> outcomes() {
        return Map.copyOf(outcomes);
    }

    synchronized Map<String, String> unexpected() {
        return new LinkedHashMap<>(unexpected);
    }

    synchronized Duration longestGap() {
        return Duration.ofNanos(longestGapNanos);
    }
}
