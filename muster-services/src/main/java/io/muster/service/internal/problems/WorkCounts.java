package io.muster.service.internal.problems;

/** The numbers of executions and entity calls that wait, run, or have failed and are still kept. */
public record WorkCounts(long waiting, long running, long failed) {
    /** No work. */
    public static final WorkCounts NONE = new WorkCounts(0, 0, 0);

    /** Returns the sum. */
    public WorkCounts plus(WorkCounts other) {
        return new WorkCounts(waiting + other.waiting, running + other.running, failed + other.failed);
    }

    /** Returns one line for people. */
    public String summary() {
        return waiting + " waiting, " + running + " running, " + failed + " failed";
    }
}
