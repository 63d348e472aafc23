package io.muster.service.collection.internal;

import io.muster.Consistency;
import io.muster.MusterException;
import io.muster.Outcome;
import io.muster.ServiceException;
import io.muster.codes.ServiceCodes;
import io.muster.service.collection.ClusterBarrier;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Names;
import io.muster.service.internal.Waits;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Implements {@link ClusterBarrier}. */
record BarrierView(DataAccess access) implements ClusterBarrier, View<ClusterBarrier> {
    private static final int PARTIES_MAX = 1000;
    private static final Duration RENEW_AFTER = BarrierRows.WAITING_TTL.dividedBy(4);

    @Override
    public ClusterBarrier with(DataAccess other) {
        return new BarrierView(other);
    }

    @Override
    public long await(String party, int parties, Duration timeout) throws InterruptedException, TimeoutException {
        if (parties < 1 || parties > PARTIES_MAX) {
            throw new IllegalArgumentException(
                    "the barrier '" + name() + "' with " + parties + " parties: use 1 to " + PARTIES_MAX);
        }
        access.refuseKey("await");
        Bytes encoded = Bytes.of(Names.check("party", party).getBytes(StandardCharsets.UTF_8));
        Bytes id = access.waiters().nextCall();
        access.admit(id, encoded);
        Call call = new Call(new DataCommand.Arrive(name(), access.type(), id, encoded, parties));
        Optional<Long> round;
        try {
            round = access.waiters().await(name(), timeout, call);
        } catch (InterruptedException e) {
            long passed = call.tryLeave().orElseThrow(() -> e);
            Thread.currentThread().interrupt();
            return passed;
        } catch (MusterException e) {
            return call.withdraw().orElseThrow(() -> e);
        }
        // Keeps the entry while an Arrive command may be in flight. Without the entry, that command would count as an
        // arrival in the next round.
        if (round.isPresent() && !call.inFlight) {
            call.tryLeave();
        }
        return round.or(call::withdraw)
                .orElseThrow(() -> new TimeoutException(
                        "fewer than " + parties + " parties reached the barrier '" + name() + "' within " + timeout));
    }

    @Override
    public int waiting() {
        return access.count(new DataQuery.Parties());
    }

    @Override
    public String toString() {
        return access.type() + " " + name();
    }

    private final class Call implements Waiters.Goal<Long> {
        private final DataCommand.Arrive arrive;
        private long renewAt;
        private boolean arrived;

        /** Whether an arrival had an unknown outcome, so that it may still take effect. */
        private boolean inFlight;

        Call(DataCommand.Arrive arrive) {
            this.arrive = arrive;
        }

        @Override
        public Optional<Long> attempt(boolean fresh) {
            long round = access.unchecked(Consistency.LOCAL, condition()).number();
            if (round == 0
                    && (!arrived || !Waits.left(access.group().host(), renewAt).isPositive())) {
                round = send();
            }
            return round > 0 ? Optional.of(round) : Optional.empty();
        }

        private long send() {
            DataReply reply;
            try {
                reply = access.write(arrive);
            } catch (MusterException e) {
                inFlight |= e.outcome() != Outcome.DEFINITE;
                throw e;
            }
            if (reply instanceof DataReply.OtherParties other) {
                throw new ServiceException(
                        ServiceCodes.OTHER_PARTIES,
                        ServiceException.Reason.CONFLICT,
                        "the barrier '" + name() + "' waits for " + other.parties() + " parties, not "
                                + arrive.parties() + ": use the same number everywhere, or another name");
            }
            arrived = true;
            renewAt = Waits.deadline(access.group().host(), RENEW_AFTER);
            return ((DataReply.Count) reply).value();
        }

        @Override
        public boolean affectedBy(DataTable.Changed change) {
            return change.key().equals(arrive.call());
        }

        @Override
        public DataQuery condition() {
            return new DataQuery.Round(arrive.call());
        }

        /** Removes this call's entry, and returns the token of its round if the call has passed the barrier. */
        private Optional<Long> leave() {
            if (!arrived && !inFlight) {
                return Optional.empty();
            }
            DataReply reply = access.update(arrive.call(), DataCommand.Condition.ALWAYS, Bytes.EMPTY, null, 0);
            return reply instanceof DataReply.Item item && item.priority() > 0
                    ? Optional.of(item.priority())
                    : Optional.empty();
        }

        Optional<Long> tryLeave() {
            try {
                return leave();
            } catch (MusterException e) {
                Driver.LOG.log(Level.DEBUG, () -> "an entry of '" + name() + "' is left to expire: " + e.getMessage());
                return Optional.empty();
            }
        }

        /** Like {@link #leave}, but throws unless an empty result proves that no round counts this call. */
        Optional<Long> withdraw() {
            Optional<Long> round;
            try {
                round = leave();
            } catch (MusterException e) {
                throw unknown(e.getMessage());
            }
            if (round.isEmpty() && inFlight) {
                throw unknown("an arrival was not answered");
            }
            return round;
        }

        private ServiceException unknown(@Nullable String cause) {
            return new ServiceException(
                    ServiceCodes.BARRIER_NOT_LEFT,
                    ServiceException.Reason.UNKNOWN,
                    "the barrier '" + name() + "' may count this call although it has ended (" + cause
                            + "): check whether the other parties have passed before waiting again");
        }
    }
}
