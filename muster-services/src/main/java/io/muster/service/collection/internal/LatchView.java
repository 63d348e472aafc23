package io.muster.service.collection.internal;

import io.muster.Consistency;
import io.muster.ServiceException;
import io.muster.codes.ServiceCodes;
import io.muster.service.collection.ClusterLatch;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Names;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeoutException;

/** Implements {@link ClusterLatch}. */
record LatchView(DataAccess access) implements ClusterLatch, View<ClusterLatch> {
    @Override
    public ClusterLatch with(DataAccess other) {
        return new LatchView(other);
    }

    @Override
    public boolean trySetCount(int count) {
        if (count < 0) {
            throw new IllegalArgumentException("a count of " + count + " for '" + name() + "': use 0 or more");
        }
        access.admit(Bytes.EMPTY, Bytes.EMPTY);
        return access.write(new DataCommand.SetCount(name(), access.type(), count)) instanceof DataReply.Done;
    }

    @Override
    public int countDown() {
        return decrement(Bytes.EMPTY);
    }

    @Override
    public int countDown(String party) {
        Bytes key = Bytes.of(Names.check("party", party).getBytes(StandardCharsets.UTF_8));
        access.admit(key, Bytes.EMPTY);
        return decrement(key);
    }

    private int decrement(Bytes party) {
        if (access.write(new DataCommand.CountDown(name(), access.type(), party)) instanceof DataReply.Count left) {
            return Math.toIntExact(left.value());
        }
        throw new ServiceException(
                ServiceCodes.LATCH_WITHOUT_COUNT,
                ServiceException.Reason.NOT_FOUND,
                "the latch '" + name() + "' has no count: call trySetCount before countDown");
    }

    @Override
    public OptionalInt count() {
        return LatchRows.decode(access.read(new DataQuery.Find(Bytes.EMPTY)).value());
    }

    @Override
    public void await(Duration timeout) throws InterruptedException, TimeoutException {
        Opening opening = new Opening();
        if (access.waiters().await(name(), timeout, opening).isEmpty()) {
            throw new TimeoutException("the latch '" + name() + "' did not open within " + timeout + ": its count is "
                    + (opening.count.isPresent() ? opening.count.getAsInt() : "not set"));
        }
    }

    @Override
    public String toString() {
        return access.type() + " " + name();
    }

    /**
     * The wait for a latch to open. It remembers the notice of the opening, because another waiter may delete the latch
     * before this one reads it. Clients get no notices, so the query also reports an opening, but only a recent one.
     */
    private final class Opening implements Waiters.Goal<Boolean> {
        private OptionalInt count = OptionalInt.empty();
        private long firstSeen = Long.MAX_VALUE;
        private volatile long opened;

        @Override
        public Optional<Boolean> attempt(boolean fresh) {
            DataQuery.Found found =
                    (fresh ? access : access.at(Consistency.LOCAL)).read(new DataQuery.Latch(firstSeen));
            firstSeen = Math.min(firstSeen, found.number());
            count = LatchRows.decode(found.value());
            return count.orElse(1) == 0 || opened > firstSeen ? Optional.of(true) : Optional.empty();
        }

        @Override
        public boolean affectedBy(DataTable.Changed change) {
            if (!LatchRows.opens(change)) {
                return false;
            }
            opened = change.version();
            return true;
        }

        @Override
        public DataQuery condition() {
            return new DataQuery.Opened(firstSeen);
        }
    }
}
