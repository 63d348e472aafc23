package io.muster.service.internal;

/**
 * Declares each command level above the first. A level is named after its main feature.
 *
 * <p>Each kind of group counts its own levels. {@link ServiceGroup} raises a group to its <em>floor</em> before this
 * node's first command. Only apply therefore compares levels: a replay begins at level 1, and entries that were written
 * below a level replay as before. A level above {@link #RELEASED} waits until every member has the current format
 * number.
 *
 * <p>The floor is the level to which the previous release raises a group by itself. That release raises the locks and
 * the collections further only for a command that needs it, and its leader refuses such a command until it has heard
 * every member. A higher floor would therefore block these groups in a rollout while a member is down.
 */
public final class Levels {
    /** Every group: the state records each recovery from a backup or from one node. */
    public static final int RECOVERIES = 2;

    /**
     * Shards: jobs, queues and stored schedules; retries, requests, start options, checkpoints and details of steps;
     * call contexts, checked SQL steps and the deletion of an entity's state.
     */
    public static final int JOBS_AND_RETRIES = 2;
    /** Shards: pure steps, which run ahead of their commit. */
    public static final int PURE_STEPS = 3;
    /** Shards: eviction and key windows; retries that keep idempotency keys; the owners of SQL steps. */
    public static final int EVICTION = 4;
    /** Shards: failures that outlast their retention, the list of dropped ones, and packed replies of entities. */
    public static final int KEPT_FAILURES = 5;

    /** Locks and schedules: rate limiters; changed and removed schedules and singletons. */
    public static final int RATES_AND_TASKS = 2;
    /** Locks and schedules: read locks. */
    public static final int READ_LOCKS = 3;
    /** Locks and schedules: rate limiters with several periods. */
    public static final int RATE_PERIODS = 4;

    /** Collections: expiry by the time of the log, and updates that compare a hash. */
    public static final int EXPIRY_BY_LOG = 2;
    /** Collections: queues, latches, barriers, ids, bounded maps, restrictions and bulk operations. */
    public static final int QUEUES_AND_LATCHES = 3;

    /** Topics: events that exceed one command, and positions that name a recovery. */
    public static final int LARGE_EVENTS = 2;

    /**
     * Every group: the time of day apart from log time. Shards: rejections and follow-up jobs. Locks: revoked holds.
     */
    public static final int TIME_OF_DAY = 6;

    /** Shards: starts that writes have requested, and a limit that changes under one leader. */
    public static final int WORK_FROM_WRITES = 7;

    /** Shards: a secret, from which the random values of workflows derive. */
    public static final int RUN_SECRETS = 7;

    /** Collections: entries that an administrator puts back. */
    public static final int PUT_BACK = 7;

    /** Shards and topics: eviction for the heap budget, which takes default retentions first. */
    public static final int ONE_BUDGET = 8;

    /** Shards: jobs that one command moves to another time. */
    public static final int MOVED_JOBS = 8;

    /** Shards: failures that share their texts. */
    public static final int SHARED_CAUSES = 8;

    /** Shards and topics: positions that tell a group from a retired one with the same name. */
    public static final int RETURNING_GROUPS = 8;

    /** Locks and schedules: runs that an orderly stop interrupts. */
    public static final int ORDERLY_STOPS = 8;

    /** Locks: nodes that use one semaphore with different numbers of permits. */
    public static final int CHANGED_PERMITS = 8;

    /** Shards: entity states that an administrator imports. */
    public static final int IMPORTED_STATES = 8;

    /** Locks: a reserve of rate limiters for each rate. Topics: a full table drops the unused topics. */
    public static final int NO_LOCK_OUTS = 9;

    /** Shards and topics: no limit cuts a retention that the application has set, or evicts a failure. */
    public static final int KEPT_RETENTIONS = 9;

    /** Collections: loads that respect removals, and counts with an expiry. */
    public static final int CACHES = 9;

    /** Shards: a job that the failure of another enqueues. */
    public static final int FAILURE_JOBS = 9;

    /** Shards: the first run of an execution's work, by which a handle tells it from an unrelated start. */
    public static final int FIRST_RUNS = 9;

    /** Locks: the status of a lock tells whether readers hold it. */
    public static final int LOCK_MODES = 9;

    /** Shards: a step keeps the time of its failed attempt while it waits for the next. */
    public static final int FAILURE_TIMES = 9;

    /** Collections: removals by value, which invalidate the loads of a cache, but not {@code computeIfAbsent}. */
    public static final int SWEEPS = 10;

    /** The newest level of every kind of group in the previous release. */
    public static final int RELEASED = 9;

    /** The floor of the shards and of the topics. */
    public static final int FLOOR = RELEASED;

    /** The floor of the locks and schedules. */
    public static final int LOCKS_FLOOR = 8;

    /** The floor of the collections. */
    public static final int COLLECTIONS_FLOOR = 7;

    private Levels() {}
}
