package io.muster.service.mixed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.Services;
import io.muster.service.schedule.Misfire;
import io.muster.service.schedule.RunRecord;
import io.muster.service.schedule.Schedule;
import io.muster.service.schedule.ScheduleStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;

/** A schedule that runs every occurrence. Each one has one record, and runs again only as a further attempt. */
final class ScheduleWorkload implements Workload {
    private static final String NAME = "tick";
    /** The 100 records that a schedule keeps must cover the whole run. */
    private static final Duration PERIOD = Duration.ofSeconds(2);

    /** The longest time from the loss of a cluster until all nodes have started again. */
    private static final Duration OUTAGE = Duration.ofSeconds(10);

    private final Tally tally;
    private final Map<String, AutoCloseable> registrations = new TreeMap<>();
    private final Map<Instant, List<Integer>> begun = new TreeMap<>();
    private final Set<String> finished = new TreeSet<>();
    private Instant recoveredAt = Instant.MIN;

    ScheduleWorkload(Tally tally) {
        this.tally = tally;
    }

    @Override
    public List<String> outcomes() {
        return List.of("schedule: OK", "schedule: run again");
    }

    @Override
    public void install(Services services) {
        // The nodes disagree about the first run, as during the rollout that adds the option.
        Schedule schedule = Schedule.every(PERIOD)
                .withMisfire(Misfire.ALL)
                .withRunAtOnce(!services.node().id().equals("n1"));
        registrations.put(services.node().id(), services.schedules().register(NAME, schedule, run -> {
            begun.computeIfAbsent(run.scheduledTime(), _ -> new ArrayList<>()).add(run.attempt());
            run.sleep(Duration.ofMillis(500));
            finished.add(run.scheduledTime() + "#" + run.attempt());
        }));
    }

    /** The schedule drives itself, so clients only read it. */
    @Override
    public Request next(String id, SplittableRandom random) {
        return services -> services.schedules().list();
    }

    @Override
    public void recovered(Recovery recovery, Instant time) {
        recoveredAt = time;
    }

    /** The schedule has caught up when it waits for an occurrence in the future. */
    @Override
    public boolean idle(Services services) {
        ScheduleStatus status = services.schedules().list().getFirst();
        Instant now = services.node().host().clock().instant();
        return status.last().filter(last -> last.to().plus(PERIOD).isAfter(now)).isPresent();
    }

    @Override
    public void verify(Services services) {
        List<RunRecord> records = services.schedules().records(NAME);
        assertFalse(records.isEmpty(), "the schedule has no records");
        Instant due = records.getFirst().from();
        assertFalse(begun.keySet().iterator().next().isBefore(due), "the first run has no record");
        for (RunRecord record : records) {
            if (due.isBefore(recoveredAt)
                    || (record.outcome() == RunRecord.Outcome.SKIPPED && due.isBefore(recoveredAt.plus(OUTAGE)))) {
                // A recovery loses the records of runs, and skips what was due until the new cluster began.
                assertEquals(due, record.from(), "the first occurrence of " + record);
                assertTrue(
                        record.outcome() != RunRecord.Outcome.SKIPPED
                                || record.to().isBefore(recoveredAt.plus(OUTAGE)),
                        "skipped long after the recovery: " + record);
                due = record.to().plus(PERIOD);
                continue;
            }
            assertEquals(List.of(due, due), List.of(record.from(), record.to()), "the occurrence of " + record);
            boolean right = switch (record.outcome()) {
                case OK -> finished.contains(due + "#" + record.attempt());
                case LOST -> record.attempt() == 3;
                case FAILED, SKIPPED -> false;
            };
            List<Integer> attempts = begun.getOrDefault(due, List.of());
            assertTrue(right, record + " after the attempts " + attempts);
            assertEquals(Set.copyOf(attempts).size(), attempts.size(), "an attempt ran twice: " + record);
            assertTrue(attempts.stream().allMatch(attempt -> attempt <= record.attempt()), "a run after " + record);
            tally.count("schedule: " + record.outcome());
            if (attempts.size() > 1) {
                tally.count("schedule: run again");
            }
            due = due.plus(PERIOD);
        }
    }

    @Override
    public void retire(Services services) throws Exception {
        for (AutoCloseable registration : registrations.values()) {
            registration.close();
        }
    }

    @Override
    public void verifyGone(Services services) {
        assertEquals(List.of(), services.schedules().list(), "a schedule that no node has run for 30 days");
    }
}
