package io.muster.service.lease;

/** The commands of the group {@code muster-locks}. Times are milliseconds of log time. */
public sealed interface LockCommand {
    /** Opens a node's lease. It must name the lease that it ends, so that a delayed copy cannot end a newer one. */
    record Open(String node, long ttlMillis, long replaces) implements LockCommand {}

    /** Keeps a lease alive. */
    record Renew(long lease) implements LockCommand {}

    /** Ends a lease, unless it was renewed since the leader saw this count. */
    record Expire(long lease, long renewals) implements LockCommand {}

    /** Requests a permit and renews the lease. A repetition returns the state of the request. */
    record Acquire(long lease, long request, String name, int permits, boolean queue) implements LockCommand {}

    /** Releases a permit or withdraws its request. */
    record Release(long lease, long request) implements LockCommand {}

    /** Fires the due timers. */
    record Tick() implements LockCommand {}

    /** A command of the holder of a singleton or schedule, which is refused under any other token. */
    sealed interface Fenced extends LockCommand {
        /** Returns the name of the lock. */
        String name();

        /** Returns the holder's token. */
        long token();
    }

    /** Records that a singleton has ended, and how many times in a row it has now failed. */
    record Exited(String name, long token, int failures) implements Fenced {}

    /** Creates a schedule. If its times differ from the stored ones, earlier occurrences do not count. */
    record Declare(String name, long token, String times) implements Fenced {}

    /** Records that a run begins. */
    record Started(String name, long token, TaskTable.Run run) implements Fenced {}

    /** Records the outcome of the run that has begun. */
    record Ended(String name, long token, TaskTable.Run run, String outcome, String detail) implements Fenced {}

    /** Records occurrences that do not run. */
    record Skipped(String name, long token, long from, long to, long count, String detail) implements Fenced {}

    /** Pauses or resumes a schedule. */
    record Pause(String name, boolean paused) implements LockCommand {}

    /** Requests one run outside the schedule. */
    record Trigger(String name) implements LockCommand {}
}
