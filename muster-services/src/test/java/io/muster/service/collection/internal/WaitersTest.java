package io.muster.service.collection.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.service.Service;
import io.muster.service.ServiceCluster;
import io.muster.service.internal.Bytes;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class WaitersTest {
    private int elements;

    private final Waiters.Goal<Integer> element = new Waiters.Goal<>() {
        @Override
        public DataQuery condition() {
            return new DataQuery.Available();
        }

        @Override
        public Optional<Integer> attempt(boolean fresh) {
            return elements > 0 ? Optional.of(elements--) : Optional.empty();
        }

        @Override
        public boolean affectedBy(DataTable.Changed change) {
            return true;
        }

        @Override
        public boolean competes() {
            return true;
        }
    };

    @Test
    void oneNoticeReachesAsManyConsumersAsThereAreElements() {
        try (ServiceCluster cluster = new ServiceCluster(1, Map.of(), services -> {}, Service.COLLECTIONS)) {
            Waiters waiters = new Waiters(cluster.sim().node("n1"), new DataState().table(), null);
            var calls = IntStream.range(0, 4)
                    .mapToObj(i -> cluster.fork("n1", () -> waiters.await("q", Duration.ofMinutes(1), element)))
                    .toList();
            cluster.sim().runFor(Duration.ofMillis(100));
            elements = 3;
            waiters.onNotice(new DataTable.Changed("q", Bytes.EMPTY, Bytes.EMPTY, false, false, 1));
            cluster.sim().runFor(Duration.ofMillis(100));
            assertEquals(3, calls.stream().filter(CompletableFuture::isDone).count());
        }
    }
}
