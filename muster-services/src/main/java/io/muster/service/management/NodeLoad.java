package io.muster.service.management;

/**
 * The counters of one node since its start. Rates are the differences between two readings.
 *
 * @param nodeId its id
 * @param writes the writes of its callers that were applied
 * @param commits the batches that it has committed as a leader
 * @param commitMicros the total time from the append of those batches to their commit
 */
public record NodeLoad(String nodeId, long writes, long commits, long commitMicros) {}
