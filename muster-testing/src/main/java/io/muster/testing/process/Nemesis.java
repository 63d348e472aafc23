package io.muster.testing.process;

/**
 * Injects a fault, verifies that it took effect, and removes it. When {@link #strike} returns {@link Strike.Happened},
 * the fault has occurred and the cluster is healthy again.
 */
public interface Nemesis {
    /**
     * Returns the name of the fault for reports.
     *
     * @return a short name
     */
    String kind();

    /**
     * Injects the fault once, verifies that it took effect, and removes it again.
     *
     * @param scene the cluster under test and the progress of its clients
     * @return a description of the fault if it occurred, or the reason why it was skipped
     * @throws AssertionError if the fault could not be verified, or the cluster violated a guarantee during it
     */
    Strike strike(Scene scene);
}
