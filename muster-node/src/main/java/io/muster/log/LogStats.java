package io.muster.log;

/**
 * The counters of a log since it was opened.
 *
 * @param units non-empty calls of {@link LogStore#write}
 * @param writes {@link io.muster.raft.Write} objects in those calls
 * @param entries entries appended
 * @param batches batches written, including the log's internal ones
 * @param bytes bytes written to segments, padding included
 * @param forces fsyncs of segments
 * @param segments segments started
 * @param segmentsGone segments removed because no group needed them
 * @param entriesRead entries read back
 */
public record LogStats(
        long units,
        long writes,
        long entries,
        long batches,
        long bytes,
        long forces,
        long segments,
        long segmentsGone,
        long entriesRead) {
    /** The counters of an unused log. */
    public static final LogStats ZERO = new LogStats(0, 0, 0, 0, 0, 0, 0, 0, 0);
}
