package io.muster.cdi.release;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.Replayable;
import io.muster.cdi.DeterminismReviewed;
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tries the remedy for a stored record that the system clock has made unreadable. */
@Tag("slow")
@SuppressWarnings("SameNameButDifferent") // builds of one application
class ExpiredRecordTest {
    private static final Instant UNTIL = Instant.parse("2020-02-03T04:05:06Z");

    /** Stands for the passing of time, so that the test need not wait. */
    private static volatile boolean late;

    @Replicated("Offers")
    @DeterminismReviewed("MUSTER-1209: the test lets the record expire")
    public static class Expiring {
        public record Offer(Instant until) {
            public Offer {
                if (late && until.isBefore(Instant.now())) {
                    throw new IllegalArgumentException("expired");
                }
            }
        }

        final List<Offer> open = new ArrayList<>();

        @Write(id = "add")
        public int add(Offer offer) {
            open.add(offer);
            return open.size();
        }
    }

    @Replicated("Offers")
    public static class Corrected {
        public record Offer(Instant until) {
            public Offer {
                if (until.isBefore(Replayable.now())) {
                    throw new IllegalArgumentException("expired");
                }
            }
        }

        final List<Offer> open = new ArrayList<>();

        @Write(id = "add")
        public int add(Offer offer) {
            open.add(offer);
            return open.size();
        }

        public List<Instant> times() {
            return open.stream().map(Offer::until).toList();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aBuildThatUsesReplayableServesTheRecord(boolean saved, @TempDir Path directory) {
        late = false;
        try (BeanCluster cluster = new BeanCluster(directory, 1)) {
            cluster.useSmallSegments();
            cluster.startAll(Expiring.class);
            cluster.on(1, Expiring.class).add(new Expiring.Offer(UNTIL));
            late = !saved;
            cluster.stop(1);
            late = true;
            cluster.start(1, Expiring.class);
            boolean onlyInLog = cluster.awaitReason(1, "MUSTER-040").contains("MUSTER-0403");

            cluster.start(1, Corrected.class);
            if (onlyInLog) {
                cluster.awaitReason(1, "release force");
                cluster.administration(1).forceRelease(BeanCluster.GROUP, false, BeanCluster.TIMEOUT);
            }
            cluster.awaitReady(1);
            assertEquals(List.of(UNTIL), cluster.on(1, Corrected.class).times());
        }
    }
}
