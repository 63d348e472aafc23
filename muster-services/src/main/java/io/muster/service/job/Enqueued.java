package io.muster.service.job;

/**
 * What has happened to one of many jobs.
 *
 * @param key its key
 * @param outcome whether the call has created it
 */
public record Enqueued(String key, Outcome outcome) {
    /** Whether a call has created a job. */
    public enum Outcome {
        /** The job is new. */
        CREATED,
        /** A job with this key and an equal argument exists. */
        EXISTS,
        /**
         * The job was not enqueued. Its key belongs to a job with another argument, or to an ended job that the start
         * options reject.
         */
        CONFLICT
    }
}
