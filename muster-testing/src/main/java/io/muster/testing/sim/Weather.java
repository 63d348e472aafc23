package io.muster.testing.sim;

/**
 * The quality of the simulated network: delay, loss, duplication and ordering.
 *
 * @param delayMin minimum delay of a frame, in microseconds
 * @param delaySpread maximum additional delay, uniformly distributed, in microseconds
 * @param tailPermille frames out of a thousand that take ten times as long
 * @param lossPermille frames out of a thousand that vanish
 * @param doublePermille messages between replicas out of a thousand that arrive twice
 * @param ordered whether the frames of one link always arrive in order
 * @param capacity maximum number of frames in flight on one directed link; more are dropped
 */
public record Weather(
        long delayMin,
        long delaySpread,
        int tailPermille,
        int lossPermille,
        int doublePermille,
        boolean ordered,
        int capacity) {
    /** A fast local network without faults. */
    public static final Weather FAIR = new Weather(100, 400, 0, 0, 0, true, 10_000);

    String text() {
        return String.format(
                "delay %d-%d us, tails %d, lost %d, doubled %d of 1000, %s, capacity %d",
                delayMin,
                delayMin + delaySpread,
                tailPermille,
                lossPermille,
                doublePermille,
                ordered ? "in order" : "reordered",
                capacity);
    }

    /** Returns a copy that loses the given number of frames per thousand. */
    public Weather losing(int permille) {
        return new Weather(delayMin, delaySpread, tailPermille, permille, doublePermille, ordered, capacity);
    }
}
