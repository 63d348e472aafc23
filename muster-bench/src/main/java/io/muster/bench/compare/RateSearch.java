package io.muster.bench.compare;

/** Chooses the rates of samples, until one that passed and one that failed are about a tenth apart. */
final class RateSearch {
    static final int RATE_MIN = 1000;

    private static final double STEP_MIN = 1.1;
    private static final double STEP_MAX = 1.5;
    private static final double PRECISION = 1.11;

    private double step;
    private int next;
    private int passed;
    private int failed = Integer.MAX_VALUE;

    /** Begins at a rate, with small steps if the result is expected to be {@code near} it. */
    RateSearch(int first, boolean near) {
        this.next = Math.max(RATE_MIN, first);
        this.step = near ? STEP_MIN : STEP_MAX;
    }

    boolean isDone() {
        return failed <= RATE_MIN || failed <= passed * PRECISION;
    }

    int next() {
        return next;
    }

    /** Records the outcome at {@link #next}. No rate gets a second try, which would hide occasional stalls. */
    void onSample(boolean passes) {
        if (passes) {
            passed = next;
        } else {
            failed = next;
        }
        if (passed > 0 && failed < Integer.MAX_VALUE) {
            next = (int) Math.sqrt((double) passed * failed);
        } else {
            next = Math.max(RATE_MIN, (int) (passes ? next * step : next / step));
            step = Math.min(STEP_MAX, step * step);
        }
    }
}
