package io.muster.service.workflow.internal;

import io.muster.ClusterStatus;
import io.muster.Host;
import io.muster.NotReadyException;
import io.muster.ServiceException;
import io.muster.codes.ServiceCodes;
import io.muster.duty.ExponentialBackoff;
import io.muster.internal.Interruptions;
import io.muster.service.internal.Blocking;
import io.muster.service.internal.Driver;
import io.muster.service.internal.PendingStarts;
import io.muster.service.internal.Waits;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Lets a call that waits for an execution also wait for its start, while that is in the outbox or a backlog.
 *
 * @param host the clock
 * @param pending where the start may be; empty if the execution is known to have started
 * @param type the name of the workflow or job
 * @param key the key of the execution
 */
record StartWait(Host host, List<PendingStarts> pending, String type, String key) {
    private static final Duration ARRIVAL = Duration.ofSeconds(5);
    private static final ExponentialBackoff POLL =
            ExponentialBackoff.doubling(Duration.ofMillis(5), Duration.ofMillis(500));

    /** A call that waits no longer than its limit. */
    interface Call<T> {
        T run(Duration limit) throws InterruptedException;
    }

    /**
     * Runs a call on the execution. If its start is still in the outbox, first waits for the relay to deliver it.
     *
     * @param late creates the exception if the start is still in the outbox when {@code limit} has passed
     */
    <T, E extends Exception> T run(Duration limit, Call<T> call, Function<String, E> late)
            throws InterruptedException, E {
        if (pending.isEmpty()) {
            return Blocking.during(() -> call.run(limit));
        }
        long deadline = Waits.deadline(host, limit);
        // Most executions exist, and a call for these must not depend on the database.
        List<PendingStarts> replacing =
                pending.stream().filter(each -> each.mayReplace(type, key)).toList();
        try {
            return runAfter(replacing, deadline, limit, call, late);
        } catch (ServiceException e) {
            if (e.reason() != ServiceException.Reason.NOT_FOUND || replacing.equals(pending)) {
                throw e;
            }
        }
        return runAfter(pending, deadline, limit, call, late);
    }

    private <T, E extends Exception> T runAfter(
            List<PendingStarts> awaited, long deadline, Duration limit, Call<T> call, Function<String, E> late)
            throws InterruptedException, E {
        for (PendingStarts each : awaited) {
            Optional<String> row = Blocking.during(() -> awaitRelay(each, deadline));
            if (row.isPresent()) {
                throw late.apply("the start of workflow " + type + "/" + key + " " + each.describe(row.get(), limit));
            }
        }
        return Blocking.during(() -> call.run(Waits.max(Duration.ZERO, Waits.left(host, deadline))));
    }

    /** Waits briefly until no start is pending, or throws an exception that can be retried. */
    void awaitArrival() {
        try {
            for (PendingStarts each : pending) {
                Optional<String> place = awaitRelay(each, Waits.deadline(host, ARRIVAL));
                if (place.isPresent()) {
                    throw new NotReadyException(
                            ClusterStatus.Phase.RUNNING,
                            "the start of workflow " + type + "/" + key + " " + each.describe(place.get(), ARRIVAL),
                            null);
                }
            }
        } catch (InterruptedException e) {
            throw Interruptions.whileAwaiting("a read");
        }
    }

    /** Waits until the start has left the outbox. Returns its row if it is still there at the deadline. */
    private Optional<String> awaitRelay(PendingStarts starts, long deadline) throws InterruptedException {
        for (int polls = 1; ; polls++) {
            Optional<String> row;
            try {
                row = starts.find(type, key);
            } catch (ServiceException e) {
                Driver.LOG.log(Level.DEBUG, "the outbox was not searched for a start", e);
                return Optional.empty();
            }
            Duration left = Waits.left(host, deadline);
            if (row.isEmpty() || !left.isPositive()) {
                return row;
            }
            host.sleep(Waits.min(POLL.after(polls), left));
        }
    }

    /** Returns the exception for a start that is still in the outbox, for calls that cannot throw a timeout. */
    static ServiceException notYet(String message) {
        return new ServiceException(ServiceCodes.NO_SUCH_EXECUTION, ServiceException.Reason.NOT_FOUND, message);
    }
}
