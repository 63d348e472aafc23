package io.muster.service.mixed;

import io.muster.service.Services;
import io.muster.spi.CommandHandler;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * The load on one service, and its oracle. An instance lives outside the nodes for one seed, so its records survive
 * every fault. The simulator runs one thread at a time, so they need no locks.
 */
interface Workload {
    /** A request of a client. It is sent again, through any node, until it has returned. */
    interface Request {
        void send(Services services) throws Exception;
    }

    /** Returns the events that this workload counts in the {@link Tally}, and that some seed must produce. */
    List<String> outcomes();

    /** Returns the configuration that this workload needs on all nodes. */
    default Map<String, String> configuration() {
        return Map.of();
    }

    /** Returns the configuration that this workload needs on one member. */
    default Map<String, String> configuration(String member) {
        return Map.of();
    }

    /** Adds or replaces the handlers of groups, before each start of a node. */
    default void declare(String node, Map<String, CommandHandler> groups) {}

    /** Registers the code that a replayed write needs, before each start of a node. */
    default void declare(String node, Services unstarted) {}

    /** Registers code, after each start of a node. */
    default void install(Services services) {}

    /** Creates state in the new cluster, before the first request and the first fault. */
    default void prepare(MixedCluster cluster) {}

    /** Looks at the cluster from outside, before the first request and then at each step of the load. */
    default void observe(MixedCluster cluster) {}

    /** Returns whether a node with the role of a client can send the requests. */
    default boolean worksOnClients() {
        return true;
    }

    /** Returns the next request. Only this method may use {@code random}. */
    Request next(String id, SplittableRandom random);

    /** Forgets the requests that a recovery may have lost. The oracle then expects everything of later requests. */
    default void recovered(Recovery recovery, Instant time) {}

    /** Returns whether the background work has ended. All requests have returned, and all faults have ended. */
    default boolean idle(Services services) {
        return true;
    }

    /** Compares the state of the cluster with the records of this workload. */
    void verify(Services services);

    /** Deletes the state that has no retention. */
    default void retire(Services services) throws Exception {}

    /** Checks through the API that the state is gone. Every retention has passed. */
    void verifyGone(Services services);

    /** Returns how often work with effects has begun. The count must not rise in a paused copy. */
    default int effects() {
        return 0;
    }
}
