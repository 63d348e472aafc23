package io.muster.service.internal.budgets;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class BudgetForecastTest {
    private static final int DAY = 24 * 60;
    /** A day of 100 items a minute. */
    private static final long LIMIT = 100 * DAY;

    /** Returns the minutes in which a node that starts at a given minute warns. */
    private static List<Integer> warnings(int from, int to, IntFunction<List<Budget>> budgets) {
        BudgetForecast forecast = new BudgetForecast();
        int[] minute = {from};
        forecast.watch(() -> budgets.apply(minute[0]));
        List<Integer> warned = new ArrayList<>();
        for (; minute[0] < to; minute[0]++) {
            forecast.sample(Duration.ofMinutes(minute[0]).toNanos());
            if (!forecast.exhausting().isEmpty()) {
                warned.add(minute[0]);
            }
        }
        return warned;
    }

    /** Returns a budget that receives a number of items in each minute, and keeps each for some minutes. */
    private static IntFunction<List<Budget>> load(int lifetime, IntUnaryOperator rate) {
        return now -> {
            long used =
                    IntStream.range(Math.max(0, now - lifetime), now).map(rate).sum();
            return List.of(
                    new Budget("b", "r", LIMIT, List.of(new Budget.Part("p", used, Duration.ofMinutes(lifetime)))));
        };
    }

    @Test
    void aRateBeyondTheBudgetIsReportedSixHoursAhead() {
        assertEquals(DAY / 2 - 360, warnings(0, DAY, load(DAY, minute -> 200)).getFirst());
    }

    @Test
    @Tag("deep")
    void aLoadThatLevelsOffBelowTheBudgetIsNeverReported() {
        assertEquals(List.of(), warnings(0, 3 * DAY, load(DAY, minute -> 97)));
        assertEquals(List.of(), warnings(DAY - 100, 2 * DAY, load(DAY, minute -> 97)), "after a restart");
        assertEquals(List.of(), warnings(0, DAY, load(60, minute -> 2200)), "with a short lifetime");
        assertEquals(List.of(), warnings(0, 4 * DAY, load(DAY, minute -> minute < 2 * DAY ? 50 : 95)), "after a rise");
        assertEquals(List.of(), warnings(0, DAY, load(DAY, minute -> minute == 100 ? 50_000 : 10)), "after a burst");
    }

    @Test
    @Tag("deep")
    void aRiseOnTopOfASteadyLoadIsReportedUntilItEnds() {
        List<Integer> warned =
                warnings(0, 3 * DAY, load(DAY, minute -> minute >= 2 * DAY && minute < 2 * DAY + 600 ? 150 : 50));

        assertEquals(2 * DAY + 360, warned.getFirst());
        assertTrue(warned.getLast() < 2 * DAY + 615, warned::toString);
    }

    private static List<Integer> keyWarnings(Map<String, String> keys, long budget) {
        return keyWarnings(keys, budget, "own");
    }

    private static List<Integer> keyWarnings(Map<String, String> keys, long budget, String kind) {
        MusterConfig config = MusterConfig.read(keys::get, keys.keySet()).orThrow();
        return warnings(0, 600, minute -> {
            SortedMap<String, Long> metrics = new TreeMap<>(Map.of(
                    "muster_idempotency_keys{group=\"g\"}", 1000L * minute,
                    "muster_idempotency_bytes{group=\"g\"}", 100_000L * minute,
                    "muster_idempotency_used_bytes", 100_000L * minute,
                    "muster_idempotency_budget_bytes", budget));
            metrics.put("muster_idempotency_protected_bytes{kind=\"" + kind + "\"}", 100_000L * minute);
            return KeyBudgets.of(config, metrics);
        });
    }

    @Test
    void receiptsAreReportedOnlyUnderALimitThatIsSet() {
        assertEquals(List.of(), keyWarnings(Map.of(), 70_000_000, "receipts"));
        Map<String, String> limit = Map.of("muster.idempotency.max-bytes", "70000000");
        assertEquals(700 - 360, keyWarnings(limit, 70_000_000, "receipts").getFirst(), 1);
    }

    @Test
    void keysAreReportedUnlessACapEvictsThem() {
        assertEquals(List.of(), keyWarnings(Map.of(), 1L << 40));
        assertEquals(700 - 360, keyWarnings(Map.of(), 70_000_000).getFirst(), 1);
        assertEquals(List.of(), keyWarnings(Map.of("muster.idempotency.max", "650000"), 70_000_000));
    }
}
