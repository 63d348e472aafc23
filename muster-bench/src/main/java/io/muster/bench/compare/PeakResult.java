package io.muster.bench.compare;

/**
 * The result of a {@link PeakLoad}.
 *
 * @param answered the calls that succeeded in a second, during the second half of the peak
 * @param acknowledged all calls that succeeded
 * @param refused all calls that failed with a definite outcome
 * @param unknown all calls that failed with an unknown outcome, or did not end
 * @param unsent the calls that the generator left out, because too many were open
 * @param recovery the seconds from the end of the peak to the start of the last call that failed or was slow
 */
record PeakResult(double answered, long acknowledged, long refused, long unknown, long unsent, double recovery) {
    /** Adds what another node has seen in the same time. */
    PeakResult plus(PeakResult other) {
        return new PeakResult(
                answered + other.answered,
                acknowledged + other.acknowledged,
                refused + other.refused,
                unknown + other.unknown,
                unsent + other.unsent,
                Math.max(recovery, other.recovery));
    }

    String format() {
        return answered + " " + acknowledged + " " + refused + " " + unknown + " " + unsent + " " + recovery;
    }

    static PeakResult parse(String text) {
        String[] parts = text.split(" ", -1);
        return new PeakResult(
                Double.parseDouble(parts[0]),
                Long.parseLong(parts[1]),
                Long.parseLong(parts[2]),
                Long.parseLong(parts[3]),
                Long.parseLong(parts[4]),
                Double.parseDouble(parts[5]));
    }
}
