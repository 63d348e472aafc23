package io.muster;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Futures for conditions of one group, as observed by this node. Each future completes once: immediately if the
 * condition holds, otherwise within about 50 ms after it becomes true. Call the method again to wait for the next
 * occurrence.
 *
 * <pre>{@code
 * node.when().isLeader().thenAccept(token -> startWork(token));
 * String leader = node.when().leaderElected().get(5, TimeUnit.SECONDS);
 * }</pre>
 *
 * <p>A condition that holds for a shorter time may be missed. To observe every change, listen to {@link ClusterEvent}s.
 *
 * <p>The futures have no deadline. Use {@link CompletableFuture#orTimeout} to set one or
 * {@link CompletableFuture#cancel} to stop waiting; both release the future's resources. When the node stops or fails,
 * pending futures fail with a {@link NotReadyException} or with the node's failure. At most 10,000 futures can be
 * pending per group; further ones fail with an {@link OverloadedException}. Dependent stages do not run on the node's
 * threads. This interface is thread-safe.
 */
public interface Conditions {
    /**
     * Waits until this node knows a leader that has a quorum. The related event is {@link ClusterEvent.LeaderElected}.
     *
     * @return a future that completes with the id of the leader
     */
    CompletableFuture<String> leaderElected();

    /**
     * Waits until the leader differs from the leader at the time of this call. If there is no leader, waits for the
     * next.
     *
     * @return a future that completes with the id of the new leader
     */
    CompletableFuture<String> leaderChanged();

    /**
     * Waits until the given node is the leader.
     *
     * @param id id of the node
     * @return a future that completes with that id
     */
    CompletableFuture<String> leaderIs(String id);

    /**
     * Waits until this node is the leader, as defined by {@link MusterNode#isLeader()}. The related event is
     * {@link ClusterEvent.LeadershipAcquired}.
     *
     * @return a future that completes with the fencing token of this leadership
     */
    CompletableFuture<Long> isLeader();

    /**
     * Waits until this node knows that another node is the leader.
     *
     * @return a future that completes with the id of the leader
     */
    CompletableFuture<String> isFollower();

    /**
     * Waits until this node is {@linkplain ClusterStatus#ready() ready}: a member that has caught up with a leader. The
     * related event is {@link ClusterEvent.NodeReady}.
     *
     * @return a future that completes with the id of this node
     */
    CompletableFuture<String> online();

    /**
     * Waits until this node is not ready. The related event is {@link ClusterEvent.NodeNotReady}.
     *
     * @return a future that completes with the reason, which starts with an error code
     */
    CompletableFuture<String> offline();

    /**
     * {@return an object for waiting until another member becomes reachable or unreachable}
     *
     * @param id the node id; the node need not be a member yet
     */
    Contact member(String id);

    /**
     * {@return an object for waiting until enough, or too few, reachable members match a predicate} This node is
     * counted too.
     *
     * <pre>{@code
     * node.when().members(Member::voter).atLeast(3).thenRun(() -> beginImport());
     * }</pre>
     *
     * @param wanted tests each member as {@link ClusterStatus#members()} reports it. It runs once on the calling thread
     *     and then repeatedly, one call at a time, outside the node's threads. If it throws, the future fails with that
     *     exception
     */
    Count members(Predicate<? super Member> wanted);

    /** {@return an object for waiting until this node knows a given log index to be committed} */
    Position committed();

    /**
     * Returns an object for waiting until this node has applied a given log index. For a single read, prefer {@link
     * Group#whenApplied}, which is faster, or a {@link io.muster.read.ClientSession}, which tracks indexes
     * automatically.
     *
     * @return a source of futures that complete when the applied index reaches a given value
     */
    Position applied();

    /** Conditions on whether a member is reachable from this node. */
    interface Contact {
        /**
         * Waits until the node is a member and reachable. The related event is {@link ClusterEvent.MemberJoined}.
         *
         * @return a future that completes with the id of the member
         */
        CompletableFuture<String> online();

        /**
         * Waits until the node is unreachable or not a member. The related event is
         * {@link ClusterEvent.MemberSuspected}.
         *
         * @return a future that completes with the id of the member
         */
        CompletableFuture<String> offline();
    }

    /**
     * Provides futures that complete when the number of reachable members that match a predicate reaches or falls below
     * a threshold.
     */
    interface Count {
        /**
         * Waits until at least {@code count} reachable members match the predicate with which this object was created.
         *
         * @param count the minimum number
         * @return a future that completes with all matching members, ordered by id
         */
        CompletableFuture<List<Member>> atLeast(int count);

        /**
         * Waits until fewer than {@code count} reachable members match the predicate with which this object was
         * created. This is the opposite of {@link #atLeast}.
         *
         * @param count the threshold, at least 1
         * @return a future that completes with the remaining matching members, ordered by id
         */
        CompletableFuture<List<Member>> fewerThan(int count);

        /**
         * Notifies a listener whenever the number of matching members reaches {@code count} or falls below it again.
         * The observation ends when the node stops or the predicate that selects the members throws.
         *
         * @param count the threshold, at least 1
         * @param listener receives true and false in turn, one call at a time. If the condition holds already, the
         *     first call may be made on the calling thread
         * @return a handle that ends the observation
         */
        default AutoCloseable observe(int count, Consumer<Boolean> listener) {
            return CountObserver.start(this, count, listener);
        }
    }

    /** Provides futures that complete when a growing log index, such as the applied index, reaches a given value. */
    interface Position {
        /**
         * Waits until the log index that this object tracks, which is the commit index or the applied index, reaches
         * the given value.
         *
         * @param index the index to wait for, such as {@link CommandResult#index()}
         * @return a future that completes with the current index, which is at least {@code index}
         */
        CompletableFuture<Long> reaches(long index);
    }
}
