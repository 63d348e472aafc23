package io.muster.service.collection.internal;

import io.muster.Consistency;
import io.muster.service.collection.ReplicatedObject;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Implements the methods that all collections share.
 *
 * @param <S> the public type of the collection
 */
interface View<S extends ReplicatedObject<S>> extends ReplicatedObject<S> {
    DataAccess access();

    /** Returns a view of the same collection that uses the settings of {@code other}, such as its consistency level. */
    S with(DataAccess other);

    @Override
    default String name() {
        return access().name();
    }

    @Override
    default long version() {
        return access().version();
    }

    @Override
    default CompletableFuture<Long> reaches(long version, Duration timeout) {
        return access().reaches(version, timeout);
    }

    @Override
    default S readOnly() {
        return with(access().readOnly());
    }

    @Override
    default S at(Consistency level) {
        return with(access().at(level));
    }
}
