package io.muster.service.internal;

import io.muster.Consistency;
import io.muster.MusterException;
import io.muster.ReadTimeoutException;
import io.muster.service.internal.GroupQueries.Address;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Runs the queries of one service on this node's replica of its group. */
record ServiceReplica(ServiceGroup<?, ?> service) implements GroupQueries.Replicas<ServiceGroup<?, ?>> {

    @Override
    public String name(Address group) {
        return service.group().name();
    }

    @Override
    public boolean holds(Address group) {
        return !service.onClient();
    }

    @Override
    public <T extends @Nullable Object> T read(
            Address group, Consistency level, Function<ServiceGroup<?, ?>, T> query) {
        return service.read(level, () -> query.apply(service));
    }

    @Override
    public <T> Optional<T> await(
            Address group, Object key, Duration limit, Function<ServiceGroup<?, ?>, @Nullable T> query)
            throws InterruptedException {
        long deadline = Waits.deadline(service.host(), limit);
        Wakeup wakeup = new Wakeup(service.host());
        Runnable end = key instanceof ServiceQuery.Changes changes ? changes.signal(wakeup) : () -> {};
        try {
            while (true) {
                T found = service.<@Nullable T>local(() -> query.apply(service));
                Duration left = Waits.left(service.host(), deadline);
                if (found != null || !left.isPositive()) {
                    return Optional.ofNullable(found);
                }
                wakeup.await(Waits.min(left, Driver.IDLE));
            }
        } finally {
            end.run();
        }
    }

    @Override
    public MusterException unanswered(Address group, Duration limit, String reason) {
        return new ReadTimeoutException(
                "the leader of " + name(group) + " did not answer this client within " + limit + ", because " + reason);
    }
}
