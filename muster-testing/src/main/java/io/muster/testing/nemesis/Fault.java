package io.muster.testing.nemesis;

/**
 * The record of one injected fault.
 *
 * @param number identifies the fault for replay; the same in every run of a seed
 * @param micros simulated time
 * @param kind name of the nemesis or other source
 * @param done the affected nodes and the action, as far as known
 */
public record Fault(int number, long micros, String kind, String done) {
    @Override
    public String toString() {
        return String.format("%6d %11.3f ms  %-30s %s", number, micros / 1_000.0, kind, done)
                .stripTrailing();
    }
}
