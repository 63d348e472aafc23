package io.muster.testing;

import io.muster.testing.sim.Counts;

/** Statistics summed over many seeds, in constant memory. */
final class Totals {
    private final Counts counts = new Counts();
    private long seeds;
    private long simulatedMicros;
    private long events;
    private long checks;

    synchronized void add(SwarmRun.Result result) {
        seeds++;
        simulatedMicros += result.simulatedMicros();
        events += result.events();
        checks += result.checks();
        counts.addAll(result.counts());
    }

    /**
     * Returns how often each kind of event, such as a lost frame, occurred in all simulations together. Call this only
     * after all simulations have finished.
     */
    Counts counts() {
        return counts;
    }

    synchronized long simulatedMicros() {
        return simulatedMicros;
    }

    synchronized long simulatedSeconds() {
        return simulatedMicros / 1_000_000;
    }

    /**
     * Returns Markdown table rows with the numbers of seeds, events and invariant checks, followed by one row for each
     * named event counter.
     */
    synchronized String rows() {
        StringBuilder text = new StringBuilder();
        row(text, "seeds", seeds);
        row(text, "events", events);
        row(text, "invariant checks", checks);
        counts.forEach((what, times) -> row(text, what, times));
        return text.toString();
    }

    private static void row(StringBuilder text, String what, long times) {
        text.append(String.format("| %s | %,d |%n", what, times));
    }

    @Override
    public synchronized String toString() {
        return seeds + " seeds, " + simulatedSeconds() + " simulated seconds, " + events + " events, " + checks
                + " invariant checks";
    }
}
