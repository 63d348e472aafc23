package io.muster.testing.process;

/** The result of an attempt to inject a fault. */
public sealed interface Strike {
    /**
     * The fault occurred.
     *
     * @param what a description of the fault and its evidence
     */
    record Happened(String what) implements Strike {}

    /**
     * The fault cannot be injected on this machine. The skip is reported and counted.
     *
     * @param why what is missing
     */
    record Skipped(String why) implements Strike {}
}
