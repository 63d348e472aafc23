package io.muster.codec;

/** Lets a small state of a test count as large, which would otherwise take 8 MiB or 50,000 objects in each snapshot. */
public final class LargeCapture {
    private LargeCapture() {}

    /** Reports a large state as the codec does. Returns whether the node will ask for a turn first. */
    public static boolean report(String field) {
        return StateFindings.addLarge(field);
    }
}
