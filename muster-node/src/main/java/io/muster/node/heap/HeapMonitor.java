package io.muster.node.heap;

import io.muster.Requests;
import io.muster.duty.ConfinedTo;
import io.muster.heap.HeapBudget;
import io.muster.heap.HeapReport;
import io.muster.heap.HeapUsage;
import io.muster.node.telemetry.NodeMetrics;
import io.muster.node.threads.NodeEnvironment;
import io.muster.question.Body;
import io.muster.question.Question;
import io.muster.spi.Telemetry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.atomic.LongAdder;

/**
 * Exchanges the figures of the heap with the other members, and decides when this node measures.
 *
 * <p>A group decides by its lowest figure, so only the member with that figure measures. If the result is high, another
 * member has the lowest figure and measures next. The members thus pause in turn, and one low result ends the round.
 */
@ConfinedTo("loop")
public final class HeapMonitor {
    private static final Question<byte[], byte[]> REPORTS = new Question<>("muster.heap", Body.BYTES, Body.BYTES);

    /** Replicated data below one part in this many of the heap is not what fills it. */
    private static final int NEGLIGIBLE_PARTS = 50;

    /** The percentage above the mark of eviction from which a bound is worth a measurement. */
    private static final int EARLY = 5;

    /** The percentage by which the services may grow unmeasured in a tight heap. Rows take more than they count. */
    private static final int GROWTH = 5;

    /** The percentage within which the figures of two members count as equal. */
    private static final int TOLERANCE = 2;

    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long CALM_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long PRESSED_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** The time within which the JVM itself removes garbage from a critical heap. */
    private static final long GARBAGE_NANOS = TimeUnit.SECONDS.toNanos(30);

    /**
     * How long a report counts, also if its sender seems to be down. A member that measures is silent, and a second
     * pause at that time would cost the quorum.
     */
    private static final Duration REPORT_LIFE = Duration.ofSeconds(10);

    /** The members and groups of this node. */
    public interface Topology {
        /** Returns the ids of the other members to which this node is connected. */
        Collection<String> peers();

        /** Returns the standing of this node in each static group whose state it holds. */
        Map<String, Standing> groups();
    }

    /** What a replica's heap says about its group. */
    public enum Standing {
        LEADING,
        CAUGHT_UP,
        BEHIND
    }

    private record Received(HeapReport report, long nanos) {}

    private final String self;
    private final HeapBudget budget;
    private final NodeEnvironment environment;
    private final Requests requests;
    private final Topology topology;
    private final HeapGauge gauge;
    private final Map<String, Received> received = new ConcurrentSkipListMap<>();

    private volatile byte[] answer = new byte[0];
    private long steppedAt;
    private long sentAt;
    private long activeSince;

    /** When the collections last left this node's own heap below the critical mark. */
    private long roomyAt;

    private boolean active;
    private boolean starting = true;

    /** Creates the monitor of a member that stores state, and begins to answer its peers. */
    public HeapMonitor(
            String self,
            NodeEnvironment environment,
            Requests requests,
            Topology topology,
            PauseAnnouncer announcer,
            NodeMetrics metrics) {
        this.self = self;
        this.budget = metrics.heapBudget();
        this.environment = environment;
        this.requests = requests;
        this.topology = topology;
        LongAdder measurements = new LongAdder();
        LongAccumulator longest = new LongAccumulator(Math::max, 0);
        Telemetry telemetry = metrics.telemetry();
        telemetry.gauge("muster_heap_measurements", measurements::sum);
        telemetry.gauge("muster_heap_measurement_max_millis", () -> TimeUnit.NANOSECONDS.toMillis(longest.get()));
        this.gauge = new HeapGauge(budget, environment, announcer, nanos -> {
            measurements.increment();
            longest.accumulate(nanos);
        });
        this.steppedAt = environment.nanoTime();
        REPORTS.serve(requests, body -> {
            receive(body);
            return answer;
        });
    }

    private void receive(byte[] body) {
        if (body.length > 0) {
            long counted = budget.counted();
            HeapReport report = HeapReport.decode(body).plus(-counted, -counted - budget.written());
            received.put(report.member(), new Received(report, environment.nanoTime()));
        }
    }

    /** Updates the budget, and starts the exchanges and the measurement that are due. */
    public void tick(long now) {
        if (now - steppedAt < STEP_NANOS) {
            return;
        }
        steppedAt = now;
        long smallest = budget.meter().max();
        if (!received.isEmpty()) {
            received.values().removeIf(each -> now - each.nanos > REPORT_LIFE.toNanos());
            for (Received each : received.values()) {
                smallest = Math.min(smallest, each.report.heap());
            }
        }
        boolean matters = budget.data() >= smallest / NEGLIGIBLE_PARTS;
        if (matters && !active) {
            activeSince = now;
            roomyAt = now;
            sentAt = now - CALM_NANOS;
        }
        active = matters;
        if (matters) {
            step(now);
        } else {
            starting = starting && topology.groups().containsValue(Standing.BEHIND);
            answer = new byte[0];
            budget.publish(HeapBudget.View.NONE);
        }
    }

    private void step(long now) {
        Map<String, Standing> held = topology.groups();
        boolean smaller = received.values().stream()
                .anyMatch(each -> each.report.heap() > budget.meter().max()
                        && !each.report.groups().isEmpty());
        Set<String> counting = new TreeSet<>();
        held.forEach((group, standing) -> {
            if (standing == Standing.LEADING || (standing == Standing.CAUGHT_UP && !(starting && smaller))) {
                counting.add(group);
            }
        });
        boolean measured = gauge.adoptResult(now);
        HeapReport own = gauge.sample(self, Collections.frequency(held.values(), Standing.LEADING), counting, now);
        List<HeapReport> reports = new ArrayList<>(List.of(own));
        received.values().forEach(each -> reports.add(each.report));
        // Before the peers have answered, this node cannot know whether its figure matters.
        boolean informed = now - activeSince >= CALM_NANOS
                || received.size() >= topology.peers().size();

        HeapUsage alone = budget.usage(List.of(own));
        boolean tooSmall = starting && smaller && alone.bound() - alone.evictable() >= alone.at(HeapUsage.FULL);
        starting &= tooSmall || !informed || held.containsValue(Standing.BEHIND);
        // A member that is fuller than the others refuses nothing, but must be able to say so.
        roomyAt = own.retained() < alone.at(HeapUsage.CRITICAL) ? now : roomyAt;
        boolean due = (tooSmall || now - roomyAt >= GARBAGE_NANOS) && gauge.hasTime(now);

        HeapBudget.View all = new HeapBudget.View(reports, "", false);
        String fullest = "";
        double highest = -1;
        boolean pressed = false;
        for (String group : distinct(all, held.keySet())) {
            HeapUsage usage = budget.usage(all.of(group));
            if ((double) usage.measured() / usage.heap() > highest) {
                highest = (double) usage.measured() / usage.heap();
                fullest = group;
            }
            pressed |= usage.bound() >= usage.evictionMark();
            due |= informed && isDue(all.of(group), usage, now);
        }
        budget.publish(new HeapBudget.View(reports, fullest, tooSmall));
        if (due) {
            gauge.measure();
        }
        long counted = budget.counted();
        answer = own.plus(counted, counted + budget.written()).encode();
        if (measured || now - sentAt >= (pressed ? PRESSED_NANOS : CALM_NANOS)) {
            sentAt = now;
            // A witness has no handler, and so never counts.
            REPORTS.askAll(requests, topology.peers(), answer, Duration.ofNanos(CALM_NANOS))
                    .forEach((_, asked) -> asked.onAnswer(this::receive));
        }
    }

    /** Returns one group for each set of members that decides for some. */
    private static Collection<String> distinct(HeapBudget.View view, Set<String> groups) {
        Map<List<String>, String> byMembers = new LinkedHashMap<>();
        for (String group : groups) {
            byMembers.putIfAbsent(
                    view.of(group).stream().map(HeapReport::member).toList(), group);
        }
        return byMembers.values();
    }

    private boolean isDue(List<HeapReport> members, HeapUsage usage, long now) {
        long lowest = members.stream().mapToLong(HeapReport::measured).min().orElseThrow();
        // Figures differ by the writes on their way, and those below the first mark decide nothing.
        long equal = lowest + Math.max(usage.at(TOLERANCE), usage.evictionMark() - usage.measured());
        // Among the lowest, the pause of a follower delays the fewest calls.
        HeapReport chosen = members.stream()
                .filter(each -> each.measured() <= equal)
                .min(Comparator.comparingInt(HeapReport::led).thenComparing(HeapReport::member))
                .orElseThrow();
        if (!chosen.member().equals(self)) {
            return false;
        }
        boolean tight = usage.occupied() >= usage.at(HeapUsage.EVICTION);
        if (usage.isDoubtful() || (tight && gauge.growth() >= usage.at(GROWTH))) {
            return true;
        }
        // Nothing counts the application's own objects, or what a bean has deleted.
        return gauge.hasTime(now)
                && (tight
                        || usage.bound() >= usage.evictionMark() + usage.at(EARLY)
                        || members.stream().allMatch(each -> each.retained() >= usage.at(HeapUsage.DOUBTFUL)));
    }
}
