package io.muster.service.schedule;

import java.time.Instant;

/**
 * The record of one run, or of consecutive occurrences that were skipped. Each occurrence is in exactly one record.
 *
 * @param from the first occurrence
 * @param to the last occurrence; the same as {@code from} for a run
 * @param count the number of occurrences
 * @param outcome what became of them
 * @param attempt the last attempt of a run; 0 for skipped occurrences
 * @param triggered whether the run was requested outside the schedule
 * @param node the id of the node that wrote the record
 * @param detail the exception of a failed run or the reason for a skip; otherwise empty
 */
public record RunRecord(
        Instant from,
        Instant to,
        long count,
        Outcome outcome,
        int attempt,
        boolean triggered,
        String node,
        String detail) {
    /** What became of an occurrence. */
    public enum Outcome {
        /** The task returned, and had not seen a cancellation. */
        OK,
        /** The task threw an exception. */
        FAILED,
        /** The last permitted attempt was cut short, so the task may have run in part. */
        LOST,
        /** The task did not run. */
        SKIPPED
    }
}
