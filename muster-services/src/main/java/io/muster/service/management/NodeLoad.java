package io.muster.service.management;

import java.util.Optional;

/**
 * The counters of one node since its start. Rates are the differences between two readings.
 *
 * @param nodeId its id
 * @param writes the writes of its callers that were applied
 * @param commits the batches that it has committed as a leader
 * @param commitMicros the total time from the append of those batches to their commit
 * @param shardWeight its present shard weight, which is 0 after a drain; empty if it runs no shards or an older version
 */
public record NodeLoad(String nodeId, long writes, long commits, long commitMicros, Optional<Long> shardWeight) {}
