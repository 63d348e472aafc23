package io.muster.bench.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

/** The arithmetic of the comparisons. */
class MethodTest {
    private static Arrivals seen(Arrivals.Second... seconds) {
        return new Arrivals(0, 0, false, new Histogram(3), List.of(seconds));
    }

    @Test
    void theSearchEndsWithinATenthBelowTheLimit() {
        for (int limit = 500; limit < 200_000; limit += 137) {
            RateSearch search = new RateSearch(15_000, limit % 2 == 0);
            int best = 0;
            for (int samples = 1; !search.isDone(); samples++) {
                assertTrue(samples <= 12);
                best = search.next() <= limit ? search.next() : best;
                search.onSample(search.next() <= limit);
            }
            assertTrue(limit < RateSearch.RATE_MIN ? best == 0 : best * 1.11 > limit, limit + ": " + best);
        }
    }

    @Test
    void thePublishedPictureShowsThePublishedSamples() throws IOException {
        Path site = Path.of("../src/site");
        assertEquals(
                Files.readAllLines(site.resolve("benchmark.svg")),
                LatencyChart.draw(Files.readAllLines(site.resolve("benchmark.csv")))
                        .lines()
                        .toList());
    }

    @Test
    void aSecondIsSlowByTheRequestsOfAllNodes() {
        Arrivals one = seen(new Arrivals.Second(100, 2), new Arrivals.Second(100, 2));
        Arrivals other = seen(new Arrivals.Second(100, 0), new Arrivals.Second(100, 1));
        assertEquals(List.of(1), Arrivals.parse(one.format()).plus(other).slowSeconds());
        assertEquals(List.of(), Arrivals.parse(seen().format()).seconds());
    }

    @Test
    void aSampleSpansASnapshotAtAnyRate() {
        assertEquals(Duration.ofSeconds(105), Load.MIXED.covering(Duration.ofSeconds(3), 10_000));
        assertEquals(Duration.ofSeconds(3), Load.WRITES.covering(Duration.ofSeconds(3), 100_000));
    }

    @Test
    void aColdPeerGivesNoRatio() {
        RateTable table = new RateTable(List.of(Entrant.BEAN, Entrant.JRAFT));
        for (int round = 1; round <= 2; round++) {
            table.add(new Measurement(round, Entrant.BEAN, Load.WRITES, 1000, true, seen(), 1, 3));
            table.add(new Measurement(round, Entrant.JRAFT, Load.WRITES, 1000 * round, round == 2, seen(), 1, 3));
        }
        String text = table.format(List.of(Load.WRITES));
        assertTrue(text.contains("0.50 (0.50 to 0.50)") && text.contains("1 of them cold"), text);
    }

    @Test
    void aPeerDecodesThePaymentThatWasSent() {
        Payment payment = Payments.next();
        assertEquals(payment, Payments.decode(ByteBuffer.wrap(Payments.encode(payment))));
    }
}
