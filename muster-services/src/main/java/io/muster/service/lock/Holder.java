package io.muster.service.lock;

import java.time.Instant;

/**
 * A grant as the cluster has recorded it.
 *
 * @param node the id of the holding node
 * @param token the fencing token
 * @param since the log time of the grant
 */
public record Holder(String node, long token, Instant since) {}
