package io.muster.service;

/** A service that a node can run. A node has groups and threads only for the services that it is started with. */
public enum Service {
    /** Maps, multimaps, sets, lists, queues, references, counters, ids, latches and barriers. */
    COLLECTIONS,
    /** Locks, semaphores, leader election, singletons and schedules. */
    LOCKS,
    /** Entities, which run on shards. */
    ENTITIES,
    /** Durable workflows, jobs, queues and stored schedules, in the shards. */
    WORKFLOWS,
    /** Durable and transient topics. They also run {@link #LOCKS}, which elects the active consumers. */
    TOPICS,

    /** The transactional outbox. It also runs {@link #LOCKS}, which elects the node that relays leftover rows. */
    OUTBOX
}
