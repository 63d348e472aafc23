package io.muster.service.collection.internal;

import io.muster.Consistency;
import io.muster.service.collection.ReplicatedQueue;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.RequestKey;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Implements {@link ReplicatedQueue}. */
record FifoView<E>(DataAccess access, Element<E> values) implements ReplicatedQueue<E>, View<ReplicatedQueue<E>> {
    @Override
    public ReplicatedQueue<E> with(DataAccess other) {
        return new FifoView<>(other, values);
    }

    @Override
    public void add(E element) {
        addAll(Collections.singleton(element));
    }

    @Override
    public void add(E element, String idempotencyKey) {
        append(Collections.singleton(element), idempotencyKey);
    }

    @Override
    public void addAll(Collection<? extends E> elements) {
        append(elements, null);
    }

    private void append(Collection<? extends E> elements, @Nullable String key) {
        List<Bytes> encoded = elements.stream().map(values::encode).toList();
        access.admit(encoded.stream()
                .mapToLong(value -> (long) DataTable.ENTRY_OVERHEAD + Long.BYTES + value.size())
                .sum());
        access.write(new DataCommand.Enqueue(name(), access.type(), encoded), key);
    }

    private DataCommand.Take command(Duration timeToProcess) {
        access.checkWritable();
        return new DataCommand.Take(name(), access.type(), DataAccess.millis("time to process", timeToProcess));
    }

    @Override
    public Optional<Delivery<E>> poll(Duration timeToProcess) {
        return tryTake(command(timeToProcess), true);
    }

    /** Takes an element if one is available. It checks with a read first, so that an idle consumer writes nothing. */
    private Optional<Delivery<E>> tryTake(DataCommand.Take take, boolean fresh) {
        DataTable.Usage local = access.table().usage(name());
        // A repetition gets its delivery from an empty queue too.
        boolean available = RequestKey.isPresent()
                || local.entries() > local.taken()
                || access.at(fresh ? Consistency.LINEARIZABLE : Consistency.LOCAL)
                                .count(new DataQuery.Available())
                        > 0;
        if (!available
                || (values.outdated()
                        && head(access.at(Consistency.LINEARIZABLE))
                                .filter(this::newer)
                                .isPresent())) {
            return Optional.empty();
        }
        if (!(access.write(take) instanceof DataReply.Delivered delivered)) {
            return Optional.empty();
        }
        Delivery<E> taken = new Taken<>(access, values, delivered);
        if (newer(delivered.value())) {
            var _ = taken.release();
            return Optional.empty();
        }
        return Optional.of(taken);
    }

    /** Returns whether an element must wait for a consumer with a newer build. */
    private boolean newer(Bytes element) {
        return values.awaitsNewerBuild("the first element of queue '" + name() + "'", element);
    }

    private static Optional<Bytes> head(DataAccess through) {
        return Optional.ofNullable(through.read(new DataQuery.Head()).value());
    }

    @Override
    public Delivery<E> take(Duration wait, Duration timeToProcess) throws InterruptedException, TimeoutException {
        access.refuseKey("take");
        DataCommand.Take take = command(timeToProcess);
        Waiters.Goal<Delivery<E>> element = new Waiters.Goal<>() {
            @Override
            public Optional<Delivery<E>> attempt(boolean fresh) {
                return tryTake(take, fresh);
            }

            @Override
            public boolean affectedBy(DataTable.Changed change) {
                // The removal of an element that this node cannot read may uncover one that it can.
                return !change.removed() || values.outdated();
            }

            @Override
            public DataQuery condition() {
                return new DataQuery.Available();
            }

            @Override
            public boolean competes() {
                return true;
            }
        };
        return access.waiters()
                .await(name(), wait, element)
                .orElseThrow(() -> new TimeoutException("'" + name() + "' had no element within " + wait));
    }

    @Override
    public Optional<E> peek() {
        return head(access).map(values::decode);
    }

    @Override
    public int taken() {
        return access.count(new DataQuery.Taken());
    }

    @Override
    public int size() {
        return access.size();
    }

    @Override
    public void clear() {
        access.clear();
    }

    @Override
    public String toString() {
        return access.type() + " " + name();
    }

    private record Taken<E>(DataAccess access, Element<E> values, DataReply.Delivered delivered)
            implements Delivery<E> {
        @Override
        public E value() {
            return values.decode(delivered.value());
        }

        @Override
        public int attempt() {
            return delivered.attempt();
        }

        @Override
        public long token() {
            return delivered.token();
        }

        @Override
        public boolean acknowledge() {
            return settle(DataCommand.Settlement.ACKNOWLEDGE, 0);
        }

        @Override
        public boolean release() {
            return release(Duration.ZERO);
        }

        @Override
        public boolean release(Duration delay) {
            return settle(DataCommand.Settlement.RELEASE, delay.isZero() ? 0 : DataAccess.millis("delay", delay));
        }

        @Override
        public boolean extend(Duration timeToProcess) {
            return settle(DataCommand.Settlement.EXTEND, DataAccess.millis("time to process", timeToProcess));
        }

        private boolean settle(DataCommand.Settlement how, long millis) {
            var settle = new DataCommand.Settle(access.name(), access.type(), delivered.key(), token(), how, millis);
            // The token is a key of its own.
            return access.send(settle, access.group().options()) instanceof DataReply.Done;
        }

        @Override
        public String toString() {
            return "delivery from '" + access.name() + "' with token " + token();
        }
    }
}
