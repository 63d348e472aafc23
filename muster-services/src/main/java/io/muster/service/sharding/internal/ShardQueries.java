package io.muster.service.sharding.internal;

import io.muster.Consistency;
import io.muster.MusterException;
import io.muster.MusterNode;
import io.muster.ReadTimeoutException;
import io.muster.Requests;
import io.muster.ServiceException;
import io.muster.codes.NodeCodes;
import io.muster.service.internal.GroupQueries;
import io.muster.service.internal.GroupQueries.Address;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The {@link GroupQueries} of all shards. This class is thread-safe. */
final class ShardQueries {
    private final GroupQueries<ShardState> queries;

    ShardQueries(MusterNode node, Shards shards) {
        this.queries = new GroupQueries<>(node, "muster.shards.query", Requests.OPEN_MAX / 2, new Replicas(shards));
    }

    void start() {
        queries.start();
    }

    void serve(ShardQuery<?, ?> query) {
        queries.serve(query.named());
    }

    <A, T> @Nullable T read(ShardId shard, Consistency level, ShardQuery<A, T> query, A argument, Duration limit) {
        return queries.read(address(shard), level, query.named(), argument, limit);
    }

    /** Waits until a query returns a value. Returns empty on timeout. */
    <A, T> Optional<T> await(ShardId shard, ShardQuery<A, T> query, A argument, Duration limit)
            throws InterruptedException {
        return queries.await(address(shard), query.named(), argument, limit);
    }

    /** Releases the large results that their callers have abandoned. */
    void forgetOld() {
        queries.forgetOld();
    }

    private static Address address(ShardId shard) {
        return new Address(shard.group(), shard.number());
    }

    private record Replicas(Shards shards) implements GroupQueries.Replicas<ShardState> {
        private static ShardId id(Address shard) {
            return new ShardId(shard.group(), shard.number());
        }

        @Override
        public String name(Address shard) {
            return id(shard).name();
        }

        @Override
        public boolean holds(Address shard) {
            return shards.holds(id(shard));
        }

        @Override
        public <T extends @Nullable Object> T read(Address shard, Consistency level, Function<ShardState, T> query) {
            return shards.read(id(shard), level, query);
        }

        @Override
        public <T> Optional<T> await(Address shard, Object key, Duration limit, Function<ShardState, @Nullable T> query)
                throws InterruptedException {
            return shards.<T>await(id(shard), (ShardState.ForCallers) key, limit, query);
        }

        @Override
        public MusterException unanswered(Address shard, Duration limit, String reason) {
            if (shards.node().config().client()) {
                return new ReadTimeoutException("the leader of " + name(shard) + " did not answer this client within "
                        + limit + ", because " + reason);
            }
            return new ServiceException(
                    NodeCodes.SHARD_READ_TIMEOUT,
                    ServiceException.Reason.UNAVAILABLE,
                    name(shard) + " is placed on other nodes and did not answer within " + limit + ", because " + reason
                            + ": try again");
        }
    }
}
