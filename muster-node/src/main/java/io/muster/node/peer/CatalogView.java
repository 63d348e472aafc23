package io.muster.node.peer;

import io.muster.raft.Membership;
import io.muster.raft.quorum.VoterSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What the catalog means for the other parts of this node. The event loop publishes it; any thread may read it.
 *
 * <p>Until the catalog has {@linkplain #isAdopted adopted} the cluster, each group decides on its own members, and no
 * group begins or is retired.
 */
public final class CatalogView {
    /**
     * A static group of this build that does not work yet.
     *
     * @param begun whether it has begun, and is only not ready yet
     * @param obstacle why it cannot begin now, or null if that is only a matter of time
     * @param ignored whether readiness ignores it, so that a rollout can reach the members that lack it
     */
    public record Pending(boolean begun, @Nullable String obstacle, boolean ignored) {}

    /**
     * The cluster as the catalog has it, or before the adoption as the first group has it.
     *
     * @param unready why this node is not ready in that group, or null
     */
    public record Cluster(Membership members, @Nullable String unready) {}

    /**
     * Why the next machine of a rollout must stay.
     *
     * @param reason the text, which starts with an error code
     * @param lasting whether only another build ends it. Other reasons for unreadiness may then be its effects
     */
    public record Hold(String reason, boolean lasting) {}

    /**
     * The members that may vote, by key.
     *
     * @param voters the committed voters of the catalog
     * @param candidates the members that may get a vote, each with whether it has never been ready. Only the
     *     catalog's leader knows them
     */
    public record Votes(VoterSet voters, Map<Long, Boolean> candidates) {}

    private volatile boolean adopted;
    private volatile boolean established;
    private volatile boolean retiring;
    private volatile boolean mayElect = true;
    private volatile Map<String, Pending> pending = Map.of();
    private volatile Cluster cluster = new Cluster(Membership.NONE, null);
    private volatile @Nullable Hold hold;
    private volatile @Nullable Votes votes;
    private volatile Set<Long> overdue = Set.of();
    private volatile Supplier<Map<Long, Long>> removed = Map::of;
    private volatile Supplier<Map<Long, Long>> learners = Map::of;

    /** Returns whether the catalog decides on the members and groups. */
    public boolean isAdopted() {
        return adopted;
    }

    /** Returns whether the catalog has had a leader. */
    public boolean isEstablished() {
        return established;
    }

    /** Returns whether the static groups may hold elections. After a start, one of them might have been retired. */
    public boolean mayElect() {
        return mayElect;
    }

    /** Returns the state of a group that does not work yet, or null. */
    public @Nullable Pending pending(String group) {
        return pending.get(group);
    }

    /** Returns whether a group has begun, as far as this node knows. */
    public boolean hasBegun(String group) {
        Pending waiting = pending(group);
        return waiting == null || waiting.begun;
    }

    /** Returns why the calls of a group fail at once, or null. */
    public @Nullable String obstacle(String group) {
        Pending waiting = pending(group);
        return waiting == null ? null : waiting.obstacle;
    }

    /** Returns whether this node's build retires a group, and that is only a matter of time. */
    public boolean isRetiring() {
        return retiring;
    }

    public void publishRetiring(boolean soon) {
        retiring = soon;
    }

    public Cluster cluster() {
        return cluster;
    }

    public @Nullable Hold hold() {
        return hold;
    }

    /** Returns the catalog's own policy for promotions, or null if it has none. */
    public @Nullable PromotionPolicy promotionsInCatalog() {
        Votes known = votes;
        return known == null
                ? null
                : new PromotionPolicy(
                        known.candidates::containsKey,
                        key -> known.candidates.getOrDefault(key, true),
                        overdue::contains);
    }

    /** Returns the policy of the groups that follow the catalog, or null if they have none. */
    public @Nullable PromotionPolicy promotionsInGroups() {
        Votes known = votes;
        return known == null
                ? null
                : new PromotionPolicy(known.voters::contains, _ -> false, key -> !known.voters.contains(key));
    }

    /** Returns whether an operator has removed the node with a key and a data directory. */
    public boolean wasRemoved(long key, long directoryId) {
        return Long.valueOf(directoryId).equals(removed.get().get(key));
    }

    /** Returns whether the node with a key and a data directory was a learner when it was removed for its silence. */
    public boolean wasLearner(long key, long directoryId) {
        return Long.valueOf(directoryId).equals(learners.get().get(key));
    }

    /** Sets the sources of {@link #wasRemoved} and {@link #wasLearner}, which give directory ids by key. */
    public void readRemovals(Supplier<Map<Long, Long>> byOperator, Supplier<Map<Long, Long>> silentLearners) {
        removed = byOperator;
        learners = silentLearners;
    }

    public void publishStage(boolean isEstablished, boolean isAdopted, boolean allowsElections) {
        established = isEstablished;
        adopted = isAdopted;
        mayElect = allowsElections;
    }

    public void publishCluster(Cluster next) {
        cluster = next;
    }

    public void publishPending(Map<String, Pending> next) {
        pending = Map.copyOf(next);
    }

    public void publishHold(@Nullable Hold next) {
        hold = next;
    }

    public void publishVotes(@Nullable Votes next) {
        votes = next;
    }

    /** Sets the keys of the members that have been silent for {@code muster.autopilot.dead-after}. */
    public void publishOverdue(Set<Long> keys) {
        overdue = keys;
    }
}
