package io.muster.service.internal.budgets;

import io.muster.MusterNode;
import io.muster.codes.ServiceCodes;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Waits;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Warns when the present rate will exhaust a budget of this node within hours. This class is thread-safe. */
public final class BudgetForecast {
    private static final Duration HORIZON = Duration.ofHours(6);
    private static final Duration STEP = Duration.ofMinutes(5);
    private static final Duration SAMPLE_EVERY = Duration.ofMinutes(1);
    private static final Duration LOG_EVERY = Duration.ofHours(1);

    private final List<Supplier<List<Budget>>> sources = new CopyOnWriteArrayList<>();
    private volatile List<Exhaustion> expected = List.of();
    private volatile @Nullable Driver driver;
    // The next three fields are used only by the driver's thread.
    private Map<List<String>, Trend> trends = Map.of();
    private long nextSample;
    private long nextLog;

    /**
     * A budget that is exhausted, or soon will be.
     *
     * @param budget its name
     * @param left the expected time until work is refused; zero if it is full
     * @param message the code, the cause and the remedy
     */
    public record Exhaustion(String budget, Duration left, String message) {}

    /** Adds budgets. The source is asked once a minute, and must not wait for another node. */
    public void watch(Supplier<List<Budget>> source) {
        sources.add(source);
    }

    /** Starts to sample the budget of the idempotency keys, and the budgets added with {@code watch}. */
    public void start(MusterNode node) {
        watch(() -> KeyBudgets.of(node.config(), node.metrics()));
        node.telemetry().gauge("muster_budgets_exhausting", () -> expected.size());
        node.telemetry()
                .gauge(
                        "muster_budget_seconds_left",
                        () -> expected.stream()
                                .findFirst()
                                .map(first -> first.left.toSeconds())
                                .orElse(-1L));
        nextSample = Waits.deadline(node.host(), SAMPLE_EVERY);
        nextLog = nextSample;
        // Uses a driver for user code, because reading the metrics also calls the application's gauges.
        Driver made = Driver.forUserCode(node.host(), "muster-budgets");
        driver = made;
        made.start(() -> step(node));
    }

    private Duration step(MusterNode node) {
        if (!Waits.left(node.host(), nextSample).isPositive()) {
            nextSample = Waits.deadline(node.host(), SAMPLE_EVERY);
            sample(node.host().nanoTime());
            if (!expected.isEmpty() && !Waits.left(node.host(), nextLog).isPositive()) {
                nextLog = Waits.deadline(node.host(), LOG_EVERY);
                int others = expected.size() - 1;
                Driver.LOG.log(
                        Level.WARNING,
                        expected.getFirst().message + (others == 0 ? "" : ". Other budgets at risk: " + others));
            }
        }
        return Driver.IDLE;
    }

    void sample(long nanos) {
        List<Budget> budgets =
                sources.stream().flatMap(source -> source.get().stream()).toList();
        Map<List<String>, Trend> next = new HashMap<>();
        List<Exhaustion> found = new ArrayList<>();
        for (Budget budget : budgets) {
            List<Trend> ofBudget = new ArrayList<>();
            for (Budget.Part part : budget.parts()) {
                List<String> key = List.of(budget.name(), part.name());
                Trend trend = trends.getOrDefault(key, new Trend());
                trend.add(nanos, part);
                next.put(key, trend);
                ofBudget.add(trend);
            }
            timeLeft(budget.limit(), ofBudget).ifPresent(left -> found.add(describe(budget, left)));
        }
        trends = next;
        found.sort(Comparator.comparing(Exhaustion::left));
        expected = List.copyOf(found);
    }

    private static Optional<Duration> timeLeft(long limit, List<Trend> parts) {
        for (long step = 0; step <= HORIZON.dividedBy(STEP); step++) {
            Duration time = STEP.multipliedBy(step);
            if (parts.stream().mapToDouble(part -> part.after(time)).sum() >= limit) {
                return Optional.of(time);
            }
        }
        return Optional.empty();
    }

    private static Exhaustion describe(Budget budget, Duration left) {
        String when = left.isZero()
                ? "is exhausted"
                : "is " + budget.used() * 100 / budget.limit() + " % used, and the present rate exhausts it within "
                        + left.toMinutes() + " minutes";
        return new Exhaustion(
                budget.name(),
                left,
                ServiceCodes.BUDGET_WARNING + " the budget for " + budget.name() + " " + when + ": " + budget.remedy());
    }

    /** Returns the budgets that are expected to be exhausted within six hours, the earliest first. It never waits. */
    public List<Exhaustion> exhausting() {
        return expected;
    }

    /** Ends the sampling. */
    public void stop() {
        Driver started = driver;
        if (started != null) {
            started.stop();
        }
    }
}
