package io.muster.cdi.release;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.cdi.ApplyBatch;
import io.muster.cdi.Replicated;
import io.muster.cdi.Warnings;
import io.muster.cdi.Write;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A build gets the same verdict whether or not its cluster already runs it. */
@Tag("slow")
class OneVerdictTest {
    @Replicated
    public static class Coupons {
        private final List<String> codes = new ArrayList<>();

        @Write
        public void issue() {
            codes.add(UUID.randomUUID().toString());
        }
    }

    @Replicated
    public static class Batches {
        private int count;

        @Write
        public int count() {
            return count;
        }

        @ApplyBatch
        void flush() {
            count++;
        }
    }

    @Replicated
    public static class Salted {
        private final long salt = System.nanoTime();
        private long sum;

        @Write
        public long add() {
            sum += salt;
            return sum;
        }
    }

    @Replicated
    public static class Offers {
        private final List<Offer> open = new ArrayList<>();

        public record Offer(Instant until) {
            public Offer {
                if (until.isBefore(Instant.now())) {
                    throw new IllegalArgumentException("expired");
                }
            }
        }

        @Write
        public void add(Offer offer) {
            open.add(offer);
        }
    }

    /** One bean for each place that reports an error which {@code warn} lowers. */
    private static final Map<String, Class<?>> MISTAKES = Map.of(
            "MUSTER-1121 Coupons.issue", Coupons.class,
            "MUSTER-1603 Batches.flush", Batches.class,
            "MUSTER-1207 Salted.salt", Salted.class,
            "MUSTER-1211 Offers.open", Offers.class,
            "MUSTER-1118 Filled.user", LoadableStateTest.Filled.class);

    static Stream<String> mistakes() {
        return MISTAKES.keySet().stream().sorted();
    }

    @TempDir
    Path directory;

    @ParameterizedTest
    @MethodSource("mistakes")
    void anErrorStopsANodeWithDataAndWarnLowersIt(String problem) {
        Class<?> bean = Objects.requireNonNull(MISTAKES.get(problem));
        try (BeanCluster cluster = new BeanCluster(directory, 1);
                Warnings warnings = new Warnings()) {
            cluster.useSmallSegments();
            cluster.properties.put("muster.checks.determinism", "warn");
            cluster.startAll(bean);
            // The warning may have another number than the error.
            assertFalse(warnings.with(problem.split(" ", 2)[1]).isEmpty());

            cluster.properties.remove("muster.checks.determinism");
            RuntimeException refusal = assertThrows(RuntimeException.class, () -> cluster.start(1, bean));
            assertTrue(String.valueOf(refusal.getMessage()).contains(problem), refusal::toString);
        }
    }
}
