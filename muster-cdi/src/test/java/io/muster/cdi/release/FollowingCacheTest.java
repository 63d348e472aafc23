package io.muster.cdi.release;

import io.muster.ApplyContext;
import io.muster.ClusterStatus;
import io.muster.NotReadyException;
import io.muster.cdi.EventsMissed;
import io.muster.cdi.Migrate;
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import io.muster.testing.process.Await;
import io.muster.testing.scale.Timeouts;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cache that reads again at {@link EventsMissed} reaches the last state, whatever has changed it. */
@Tag("slow")
class FollowingCacheTest {
    @TempDir
    Path directory;

    private BeanCluster cluster;

    public record Changed() {}

    interface Euros {
        @Replicated
        class Price {
            private int price;

            @Write
            public void set(int next) {
                price = next;
            }

            public int get() {
                return price;
            }
        }
    }

    interface Cents {
        @Replicated
        class Price {
            private int price;

            @Inject
            ApplyContext context;

            @Migrate(1)
            void toCents() {
                price *= 100;
            }

            @Write
            public void set(int next) {
                price = next;
                context.publish(new Changed());
            }

            public int get() {
                return price;
            }
        }
    }

    @ApplicationScoped
    public static class Cache {
        private final AtomicInteger failures = new AtomicInteger();
        private volatile int price;

        @Inject
        Cents.Price source;

        void follow(@Observes Changed changed) {
            read();
        }

        void reload(@Observes EventsMissed missed) {
            read();
        }

        private void read() {
            if (failures.getAndDecrement() > 0) {
                throw new NotReadyException(ClusterStatus.Phase.RUNNING, "no replica answers", null);
            }
            price = source.get();
        }

        void failTwice() {
            failures.set(2);
        }

        int price() {
            return price;
        }
    }

    @BeforeEach
    void deployACanary() {
        cluster = new BeanCluster(directory, 3);
        cluster.startAll(Euros.Price.class);
        cluster.on(1, Euros.Price.class).set(1);
        cluster.deploy(3, Cents.Price.class, Cache.class);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private void awaitCached(int price) {
        Await.until(
                "the cache has " + price,
                Timeouts.seconds(20),
                () -> cluster.on(3, Cache.class).price() == price);
    }

    @Test
    void aStandbyLearnsOfItsSnapshotAndOfTheLastWrite() {
        awaitCached(1);
        for (int price = 2; price <= 3; price++) {
            cluster.on(1, Euros.Price.class).set(price);
            awaitCached(price);
        }
    }

    @Test
    void aReloadThatTheClusterCannotAnswerIsRepeated() {
        awaitCached(1);
        cluster.on(3, Cache.class).failTwice();

        cluster.on(1, Euros.Price.class).set(2);

        awaitCached(2);
    }

    @Test
    void aMigrationAndAFailedObserverAreReported() {
        awaitCached(1);

        cluster.deploy(2, Cents.Price.class, Cache.class);
        cluster.deploy(1, Cents.Price.class, Cache.class);

        awaitCached(100);

        cluster.on(3, Cache.class).failTwice();
        cluster.on(1, Cents.Price.class).set(7);

        awaitCached(7);
    }
}
