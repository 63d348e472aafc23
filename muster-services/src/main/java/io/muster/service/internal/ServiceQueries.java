package io.muster.service.internal;

import io.muster.Consistency;
import io.muster.MusterException;
import io.muster.ReadTimeoutException;
import io.muster.Requests;
import io.muster.service.internal.GroupQueries.Address;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The {@link GroupQueries} of one service's group, and their access to its replica. This class is thread-safe. */
final class ServiceQueries implements ServiceGroup.Queries, GroupQueries.Replicas<ServiceGroup<?, ?>> {
    private final ServiceGroup<?, ?> service;
    private final GroupQueries<ServiceGroup<?, ?>> queries;

    private ServiceQueries(ServiceGroup<?, ?> service) {
        this.service = service;
        this.queries = new GroupQueries<>(
                service.node(), "muster.query." + service.group().name(), Requests.OPEN_MAX / 8, this);
        queries.start();
    }

    static ServiceQueries of(ServiceGroup<?, ?> service) {
        return (ServiceQueries) service.queries(ServiceQueries::new);
    }

    <A, T> ServiceQuery<A, T> serve(GroupQuery<ServiceGroup<?, ?>, A, T> query) {
        queries.serve(query);
        return new ServiceQuery<>(queries, query, service);
    }

    @Override
    public void forgetOld() {
        queries.forgetOld();
    }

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
            Address group, Consistency consistency, Function<ServiceGroup<?, ?>, T> query) {
        return service.read(consistency, () -> query.apply(service));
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
