package io.muster.node.peer;

import java.util.function.LongPredicate;

/**
 * What the catalog allows the leader of a group to do with the votes. All conditions test node keys.
 *
 * @param eligible whether a learner may get a vote
 * @param needsMargin whether a learner waits until the group could lose a voter with it
 * @param replaceable whether a silent voter may lose its vote to a learner
 */
public record PromotionPolicy(LongPredicate eligible, LongPredicate needsMargin, LongPredicate replaceable) {}
