package io.muster.service.mixed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.Services;
import io.muster.service.job.JobOptions;
import io.muster.service.job.Overlap;
import io.muster.service.job.StoredSchedule;
import io.muster.service.job.StoredScheduleStatus;
import io.muster.service.job.StoredSchedules;
import io.muster.service.workflow.ActivityContext;
import io.muster.service.workflow.Request;
import io.muster.service.workflow.StartOptions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;

/** Clients that store a schedule and later give it an end. No occurrence is lost, and none starts twice. */
final class StoredScheduleWorkload implements Workload {
    private static final Duration PERIOD = Duration.ofSeconds(2);

    final class Reporter {
        private final Services services;

        Reporter(Services services) {
            this.services = services;
        }

        void report(String schedule) throws InterruptedException {
            ActivityContext context = services.workflowRegistry().activityContext();
            runs.computeIfAbsent(schedule, name -> new TreeMap<>())
                    .computeIfAbsent(StoredSchedules.timeOf(context.workflowKey()), time -> new TreeSet<>())
                    .add(context.key());
            services.node().host().sleep(Duration.ofMillis(300));
        }
    }

    private final Tally tally;

    /** For each schedule, the next occurrence that its client has seen. Its end is two periods later. */
    private final Map<String, Instant> seen = new TreeMap<>();

    private final Map<String, TreeMap<Instant, Set<String>>> runs = new TreeMap<>();

    StoredScheduleWorkload(Tally tally) {
        this.tally = tally;
    }

    @Override
    public List<String> outcomes() {
        return List.of("stored schedule: QUEUE", "stored schedule: ALLOW");
    }

    @Override
    public void install(Services services) {
        services.jobs().register(new Reporter(services), "report", JobOptions.DEFAULT);
    }

    @Override
    public Request next(String id, SplittableRandom random) {
        if (random.nextInt(3) > 0) {
            return services -> services.storedSchedules().list("", "", 10);
        }
        StoredSchedule times =
                StoredSchedule.every(PERIOD).withOverlap(random.nextBoolean() ? Overlap.QUEUE : Overlap.ALLOW);
        return services -> {
            StoredSchedules schedules = services.storedSchedules();
            if (!seen.containsKey(id)) {
                schedules.put(id, times, services.jobs().of(Reporter::report), id, StartOptions.DEFAULT);
                seen.put(id, schedules.find(id).orElseThrow().next().orElseThrow());
            }
            schedules.reschedule(id, times.withEnd(seen.get(id).plus(PERIOD.multipliedBy(2))));
        };
    }

    @Override
    public void recovered(Recovery recovery, Instant time) {
        seen.clear();
    }

    /** A schedule from before a recovery may have lost its end, but it must not wait for an execution in vain. */
    @Override
    public boolean idle(Services services) {
        List<StoredScheduleStatus> all = services.storedSchedules().list("", "", 1000);
        Instant now = services.node().host().clock().instant();
        all.stream()
                .filter(status -> status.schedule().end() == null)
                .forEach(status -> services.storedSchedules()
                        .reschedule(status.name(), status.schedule().withEnd(now)));
        return all.stream()
                        .allMatch(status ->
                                status.next().isEmpty() && status.running().isEmpty())
                && services.sharding().status().stream().allMatch(shard -> shard.outbox() == 0)
                && services.workflows().counts().stream()
                        .noneMatch(count -> count.type().equals("job:Reporter.report")
                                && !count.state().closed());
    }

    @Override
    public void verify(Services services) {
        seen.forEach((id, next) -> {
            StoredScheduleStatus status = services.storedSchedules().find(id).orElseThrow();
            TreeMap<Instant, Set<String>> ran = runs.getOrDefault(id, new TreeMap<>());
            assertTrue(
                    ran.containsKey(next) && ran.containsKey(next.plus(PERIOD.multipliedBy(2))),
                    status + " ran " + ran);
            assertEquals(
                    Duration.between(ran.firstKey(), ran.lastKey()).dividedBy(PERIOD) + 1,
                    ran.size(),
                    "the occurrences of " + id + ": " + ran);
            assertEquals(
                    status.started(),
                    ran.values().stream().mapToLong(Set::size).sum(),
                    "the executions of " + id + ": " + ran);
            tally.count("stored schedule: " + status.schedule().overlap());
        });
    }

    @Override
    public void retire(Services services) {
        services.storedSchedules()
                .list("", "", 1000)
                .forEach(status -> services.storedSchedules().delete(status.name()));
    }

    @Override
    public void verifyGone(Services services) {
        assertEquals(List.of(), services.storedSchedules().list("", "", 10));
    }
}
