package io.muster.testing.process;

/** The result of an attempt to inject a fault. */
public sealed interface Strike {
    /**
     * The result of a fault injection that took effect.
     *
     * @param what a description of the fault and of the observations that confirm it
     */
    record Happened(String what) implements Strike {}

    /**
     * The fault cannot be injected on this machine. The skip is reported and counted.
     *
     * @param why what is missing
     */
    record Skipped(String why) implements Strike {}
}
