package io.muster.service.work.internal;

import io.muster.Consistency;
import io.muster.Host;
import io.muster.MusterException;
import io.muster.service.internal.Driver;
import io.muster.service.internal.LogClock;
import io.muster.service.internal.Waits;
import io.muster.service.internal.stalls.Stall;
import io.muster.service.internal.stalls.Stalls;
import io.muster.service.internal.stalls.WorkKind;
import io.muster.service.job.internal.schedule.StoredScheduleClient;
import io.muster.service.queue.internal.Claim;
import io.muster.service.queue.internal.HeldSlots;
import io.muster.service.queue.internal.QueueClient;
import io.muster.service.sharding.internal.PartClient;
import io.muster.service.sharding.internal.ShardId;
import io.muster.service.workflow.internal.journal.WorkProblems;
import io.muster.service.workflow.internal.journal.state.HolderStatus;
import io.muster.service.workflow.internal.journal.state.JournalQueries;
import io.muster.service.workflow.internal.journal.state.JournalState;
import io.muster.service.workflow.internal.journal.state.RunKey;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the queues and stored schedules of the shards that this node leads, whose due work waits for executions that
 * make no progress. It follows those to their children and through other queues. An attempt that runs counts as
 * progress here, because it reports itself. Each round also asks for the {@link FailedOccurrences}.
 */
final class HeldWork {
    private static final Duration EVERY = Duration.ofSeconds(5);

    /** The most waits that one round examines, the oldest first. */
    private static final int WAITS_MAX = 50;

    /** The most executions that are read for one wait. */
    private static final int READS_MAX = 50;

    private final PartClient<JournalState, ?, ?> journals;
    private final QueueClient queues;
    private final StoredScheduleClient schedules;
    private final FailedOccurrences failures;
    private final Host host;
    private final Driver driver;
    private final Map<Wait, Long> firstSeen = new LinkedHashMap<>();
    private volatile List<Stall> found = List.of();
    private long nextRound;

    /** Work that waits. With other holders it is another wait, because the work has moved. */
    private record Wait(WorkKind kind, String subject, List<Place> holders) {}

    private record Place(ShardId shard, @Nullable RunKey key, long serial) {}

    HeldWork(
            PartClient<JournalState, ?, ?> journals,
            QueueClient queues,
            StoredScheduleClient schedules,
            WorkProblems problems) {
        this.journals = journals;
        this.queues = queues;
        this.schedules = schedules;
        this.failures = new FailedOccurrences(journals, schedules, problems);
        this.host = journals.node().host();
        this.driver = new Driver(host, "muster-held-work");
        this.nextRound = host.nanoTime();
    }

    void start(Stalls stalls) {
        var _ = stalls.watch(() -> found);
        driver.start(this::step);
    }

    void stop() {
        driver.stop();
    }

    private Duration step() {
        if (!Waits.left(host, nextRound).isPositive()) {
            nextRound = Waits.deadline(host, EVERY);
            Set<Wait> waits = waits();
            firstSeen.keySet().retainAll(waits);
            Stream<Stall> held = firstSeen.entrySet().stream()
                    .limit(WAITS_MAX)
                    .flatMap(wait -> stall(wait.getKey(), wait.getValue()).stream());
            found = Stream.concat(held, failures.find().stream()).toList();
            waits.forEach(wait -> firstSeen.putIfAbsent(wait, host.nanoTime()));
        }
        return Driver.IDLE;
    }

    private Set<Wait> waits() {
        Set<Wait> waits = new LinkedHashSet<>();
        for (ShardId shard : journals.layout().of(ShardId.DEFAULT_GROUP)) {
            if (journals.node().isLeader(shard.name())) {
                queues.heldIn(shard)
                        .forEach(held -> waits.add(new Wait(WorkKind.QUEUE, "queue " + held.queue(), places(held))));
                schedules
                        .heldIn(shard, LogClock.of(host).timeOfDay())
                        .forEach((name, key) ->
                                waits.add(new Wait(WorkKind.SCHEDULE, "stored schedule " + name, List.of(place(key)))));
            }
        }
        return waits;
    }

    private static List<Place> places(HeldSlots held) {
        return held.holders().stream()
                .map(id -> new Place(new ShardId(ShardId.DEFAULT_GROUP, id.shard()), null, id.serial()))
                .toList();
    }

    private Place place(RunKey key) {
        return new Place(journals.layout().locate(ShardId.DEFAULT_GROUP, key.type(), key.key()), key, 0);
    }

    private Optional<Stall> stall(Wait wait, long since) {
        List<HolderStatus> idle;
        try {
            idle = idleHolders(wait);
        } catch (MusterException e) {
            // A shard that cannot be read is reported separately, as a problem of its node.
            return Optional.empty();
        }
        if (idle.isEmpty()) {
            return Optional.empty();
        }
        HolderStatus first = idle.getFirst();
        long idleMillis =
                idle.stream().mapToLong(HolderStatus::idleMillis).min().orElseThrow();
        return Optional.of(new Stall(
                wait.kind(),
                wait.subject(),
                "it is held by " + first.key().type() + ", which " + first.activity(),
                idle.stream()
                        .limit(5)
                        .map(holder -> holder.key() + " " + holder.activity())
                        .collect(Collectors.joining("; ")),
                Waits.min(Duration.ofNanos(host.nanoTime() - since), Duration.ofMillis(idleMillis))));
    }

    /** Returns the executions on which a wait depends, or none if one of them runs, is paused or is at its rate. */
    private List<HolderStatus> idleHolders(Wait wait) {
        Map<RunKey, HolderStatus> idle = new LinkedHashMap<>();
        ArrayDeque<Place> open = new ArrayDeque<>(wait.holders());
        for (int reads = 0; reads < READS_MAX && !open.isEmpty(); reads++) {
            Place place = open.pop();
            var question = new HolderStatus.Question(
                    place.key(), place.serial(), LogClock.of(host).timeOfDay());
            HolderStatus holder = journals.read(place.shard(), Consistency.LOCAL, JournalQueries.HOLDER, question);
            if (holder == null || holder.idleMillis() == 0) {
                return List.of();
            }
            if (idle.put(holder.key(), holder) == null) {
                holder.children().forEach(child -> open.push(place(child)));
                for (Claim claim : holder.queues()) {
                    HeldSlots held = queues.holding(claim);
                    if (held == null) {
                        return List.of();
                    }
                    places(held).forEach(open::push);
                }
            }
        }
        return List.copyOf(idle.values());
    }
}
