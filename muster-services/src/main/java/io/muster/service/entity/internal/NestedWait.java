package io.muster.service.entity.internal;

import io.muster.Host;
import io.muster.MusterException;
import io.muster.ServiceException;
import io.muster.codes.ServiceCodes;
import io.muster.duty.ExponentialBackoff;
import io.muster.question.Asked;
import io.muster.service.entity.internal.NestedRequest.Standing;
import io.muster.service.entity.internal.inbox.Address;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Names;
import io.muster.service.internal.UserFailures;
import io.muster.service.internal.Waits;
import io.muster.service.sharding.internal.PartClient;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The wait of an entity for a call to another one. While it lasts, the waiting thread searches for a cycle. */
final class NestedWait {
    private static final ExponentialBackoff SEARCH = ExponentialBackoff.doubling(Duration.ofMillis(100), Driver.IDLE);
    private static final int CAUSES_MAX = 20;

    private final PartClient<?, ?, ?> shards;
    private final Host host;
    private final EntityRun turn;
    private final NestedRequest.Wait own;
    private long deadline;
    private CycleSearch.@Nullable Cycle found;

    /** Waits up to {@code limit} for the outcome of the call, and returns empty if there is none by then. */
    interface Outcome<T> {
        Optional<T> await(Duration limit) throws InterruptedException;
    }

    NestedWait(PartClient<?, ?, ?> shards, EntityRun turn, NestedRequest.Call call) {
        this.shards = shards;
        this.host = shards.node().host();
        this.turn = turn;
        this.own = new NestedRequest.Wait(turn.newId(), turn.address(), call);
    }

    /**
     * Returns whether a failure reports a cycle. It matches the error code in the text, because a dead letter keeps
     * only the text of its failure.
     */
    static boolean reportsCycle(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(CAUSES_MAX)
                .map(UserFailures::describe)
                .anyMatch(text -> text.contains(ServiceCodes.CYCLE_CALL_WITHDRAWN)
                        || text.contains(ServiceCodes.CYCLE_CALL_BEGUN));
    }

    /**
     * Returns the outcome of the call, or empty if {@code limit} passes first.
     *
     * @throws CycleException if this wait was chosen to fail in order to end a deadlock
     */
    <T> Optional<T> await(Duration limit, Outcome<T> outcome) throws InterruptedException, CycleException {
        deadline = Waits.deadline(host, limit);
        Duration pause = Waits.min(SEARCH.first(), limit.dividedBy(2));
        boolean timedOut = false;
        turn.beginWait(own);
        try {
            while (true) {
                Optional<T> result = outcome.await(Waits.min(pause, Waits.left(host, deadline)));
                if (result.isPresent() || !Waits.left(host, deadline).isPositive()) {
                    timedOut = result.isEmpty();
                    return result;
                }
                search();
                pause = SEARCH.next(pause);
            }
        } finally {
            turn.endWait(own, timedOut);
        }
    }

    private void search() throws InterruptedException, CycleException {
        CycleSearch.Cycle cycle = CycleSearch.find(own, this::probe).orElse(null);
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        if (cycle == null) {
            return;
        }
        if (!cycle.withdrawable()) {
            throw failure(cycle);
        }
        found = cycle;
        if (ask(own.call(), new NestedRequest.Withdraw(own.call()))
                .filter(answer -> answer[0] == 1)
                .isPresent()) {
            throw failure(cycle);
        }
    }

    /**
     * Throws if this wait has requested the withdrawal of its call. Called when the outcome shows a withdrawal, because
     * the answer to the request may have been lost.
     */
    void failIfWithdrawnHere() throws CycleException {
        if (found != null) {
            throw failure(found);
        }
    }

    private CycleException failure(CycleSearch.Cycle cycle) {
        turn.endedCycle();
        String text = "a cycle of calls waits for itself: "
                + Names.shown(cycle.path().stream().map(Address::toString).collect(Collectors.joining(" -> ")), 4000)
                + "; the call to " + own.call().to();
        String remedy = ": use tell for one of the calls";
        return new CycleException(
                cycle.withdrawable()
                        ? new ServiceException(
                                ServiceCodes.CYCLE_CALL_WITHDRAWN,
                                ServiceException.Reason.UNAVAILABLE,
                                text + " was withdrawn and has not run" + remedy)
                        : new ServiceException(
                                ServiceCodes.CYCLE_CALL_BEGUN,
                                ServiceException.Reason.UNKNOWN,
                                text + " may have begun and goes on" + remedy));
    }

    private Standing probe(NestedRequest.Call call) {
        return ask(call, new NestedRequest.Probe(call))
                .map(Standing.CODEC::decode)
                .orElse(Standing.FREE);
    }

    /** Sends a request to the leader of the call's shard. Returns empty if it does not answer. */
    private Optional<byte[]> ask(NestedRequest.Call call, NestedRequest request) {
        String node = shards.leader(call.shard()).orElse(null);
        Duration limit = Waits.min(Driver.IDLE, Waits.left(host, deadline));
        if (node == null || !limit.isPositive()) {
            return Optional.empty();
        }
        try {
            Asked<byte[]> asked = NestedRequest.QUESTION.ask(shards.node().requests(), node, request, limit);
            return Waits.done(host, asked.response(), limit)
                    ? Optional.of(asked.now().orThrow())
                    : Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (MusterException e) {
            Driver.LOG.log(Level.DEBUG, () -> "the search for a cycle ends at " + call.to() + ": " + e.getMessage());
        }
        return Optional.empty();
    }

    /**
     * Wraps the failure of a wait that ends a cycle, so that catch blocks for {@code MusterException} do not handle it.
     */
    static final class CycleException extends Exception {
        private static final long serialVersionUID = 1L;

        private final ServiceException failure;

        private CycleException(ServiceException failure) {
            super(failure);
            this.failure = failure;
        }

        ServiceException failure() {
            return failure;
        }
    }
}
