package io.muster.bench.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.bench.compare.Measurement.Cost;
import io.muster.bench.compare.Measurement.Kind;
import io.muster.bench.compare.Measurement.Outcome;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

/** The arithmetic of the comparisons. */
class MethodTest {
    private static Arrivals seen(Arrivals.Second... seconds) {
        return new Arrivals(0, 0, false, new Histogram(3), List.of(seconds));
    }

    private static Measurement sample(Kind kind, int round, Entrant entrant, int rate, double p99) {
        return new Measurement(
                kind,
                round,
                entrant,
                Load.WRITES,
                kind == Kind.LOOP ? 16 : 0,
                rate,
                new Outcome(4, true, 1.5, p99, 0, 2),
                new Cost(30.5, 3, 1, 7, 9));
    }

    /** Returns a curve with the p99s of each round at 10,000, 20,000 and so on. */
    private static Curve curve(String... rounds) {
        List<Measurement> samples = new ArrayList<>();
        for (int round = 0; round < rounds.length; round++) {
            int rate = 0;
            for (String p99 : rounds[round].split(" ", -1)) {
                rate += 10_000;
                samples.add(sample(Kind.CLIMB, round, Entrant.BEAN, rate, Double.parseDouble(p99)));
            }
        }
        return new Curve(samples);
    }

    @Test
    void oneRoundDoesNotDecideTheResult() {
        assertEquals(
                25_000,
                curve("10 25 100", "10 900 100", "10 25 20", "10 25 100").crossing(),
                1);
    }

    @Test
    void theLastCrossingCounts() {
        assertEquals(35_000, curve("10 60 25 100").crossing(), 1);
    }

    @Test
    void aResultBeyondTheRatesIsMarked() {
        assertTrue(RateTable.format(curve("10 20").samples()).contains("at least 20,000"));
        assertTrue(RateTable.format(curve("60 70").samples()).contains("below 10,000"));
    }

    @Test
    void onlyTwoClearFailuresInARowEndAClimb() {
        assertTrue(Curve.endsClimb(curve("10 200 200").samples()));
        for (String round : List.of("200", "60 200", "200 10 200")) {
            assertFalse(Curve.endsClimb(curve(round).samples()), round);
        }
    }

    @Test
    void aRoundThatGaveUpCountsAgainstHigherRates() {
        assertEquals(15_000, curve("10 250 250", "10 250 250", "10 10 10 10").crossing(), 1);
    }

    @Test
    void aFastSampleFailsIfItLostCalls() {
        for (Outcome outcome : List.of(new Outcome(4, true, 1, 2, 1, 0), new Outcome(4, false, 1, 2, 0, 0))) {
            assertFalse(new Measurement(Kind.CLIMB, 1, Entrant.BEAN, Load.MIXED, 0, 9, outcome, new Cost(1, 0, 0, 0, 0))
                    .passes());
        }
    }

    @Test
    void aSampleSurvivesItsFile() {
        Measurement sample = sample(Kind.LOOP, 5, Entrant.JRAFT_BATCHED, 100, 12.25);
        assertEquals(List.of(sample), Measurement.parse(List.of(Measurement.CSV_HEADER, sample.csv())));
        assertThrows(IllegalArgumentException.class, () -> Measurement.parse(List.of("climb,1,bean")));
    }

    @Test
    void theMostSpecificRatesApply() {
        Options options = new Options(List.of("rates.jraft.mixed=5,4", "rates.jraft=3", "rates.mixed=2", "rates=1"));
        assertEquals(List.of(4, 5), options.rates(Entrant.JRAFT, Load.MIXED, "9"));
        assertEquals(List.of(3), options.rates(Entrant.JRAFT, Load.WRITES, "9"));
        assertEquals(List.of(2), options.rates(Entrant.JRAFT_BATCHED, Load.MIXED, "9"));
        assertEquals(List.of(1), options.rates(Entrant.BEAN, Load.WRITES, "9"));
        for (String word : List.of("3", "rates.been=1", "rounds=0", "systems=aeron", "rates=1,")) {
            assertThrows(IllegalArgumentException.class, () -> options.plus(List.of(word)), word);
        }
    }

    @Test
    void theChartShowsMedians() {
        assertEquals(chart(curve("10 40")), chart(curve("5 300", "10 40", "90 20")));
        assertNotEquals(chart(curve("10 40")), chart(curve("10 80")));
    }

    private static String chart(Curve curve) {
        return LatencyChart.draw(curve.samples().stream().map(Measurement::csv).toList());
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
    void aSlowerPeerDoesNotStandInForTheBest() {
        List<Measurement> samples = new ArrayList<>();
        for (int round = 1; round <= 2; round++) {
            samples.add(sample(Kind.CLIMB, round, Entrant.BEAN, 1000, 10));
            samples.add(sample(Kind.CLIMB, round, Entrant.JGROUPS, 100, 10));
        }
        samples.add(sample(Kind.CLIMB, 2, Entrant.JRAFT, 2000, 10));
        samples.add(sample(Kind.CONFIRM, 1, Entrant.BEAN, 1000, 10));
        samples.add(sample(Kind.CONFIRM, 1, Entrant.JGROUPS, 100, 10));
        samples.add(sample(Kind.CONFIRM, 1, Entrant.JRAFT, 2000, 60));
        String row = "| bean / best peer | 0.50 | 0.50 (0.50 to 0.50) | 1 | ";
        assertTrue(RateTable.format(samples).contains(row + "- |"));
        samples.add(sample(Kind.CONFIRM, 1, Entrant.JRAFT, 1250, 40));
        assertTrue(RateTable.format(samples).contains(row + "0.80 |"));
    }

    @Test
    void loopsAreComparedWithinRounds() {
        String text = RateTable.format(List.of(
                sample(Kind.LOOP, 1, Entrant.BEAN, 90, 0),
                sample(Kind.LOOP, 1, Entrant.BASELINE_BEAN, 100, 0),
                sample(Kind.LOOP, 2, Entrant.BEAN, 390, 0),
                sample(Kind.LOOP, 2, Entrant.BASELINE_BEAN, 300, 0)));
        assertTrue(text.contains("16 callers | bean / baseline | 1.20 | 1.10 (0.90 to 1.30), level"), text);
    }

    @Test
    void aPeerDecodesThePaymentThatWasSent() {
        Payment payment = Payments.next();
        assertEquals(payment, Payments.decode(ByteBuffer.wrap(Payments.encode(payment))));
    }
}
