package io.muster.service.schedule.internal;

import io.muster.MusterException;
import io.muster.service.internal.Driver;
import io.muster.service.internal.ServiceGroup;
import io.muster.service.internal.coordination.CoordinationCommand;
import io.muster.service.internal.coordination.CoordinationReply;
import io.muster.service.lock.internal.Campaign;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * Ends this node's registrations of deleted schedules. A registration takes effect with its first linearizable read,
 * and ends with any deletion after that read. No clock takes part. This class is thread-safe.
 */
final class Deletions {
    private static final long UNREAD = -1;

    private final ServiceGroup<CoordinationCommand, CoordinationReply> group;
    private final TaskTable table;
    private final Set<Watch> watches = Collections.synchronizedSet(new LinkedHashSet<>());
    private final AtomicBoolean due = new AtomicBoolean();
    private final Driver driver;

    /** The state of one registration. */
    final class Watch {
        private final String name;
        private final AtomicLong known = new AtomicLong(UNREAD);
        private final CompletableFuture<Boolean> deleted = new CompletableFuture<>();

        private Watch(String name) {
            this.name = name;
        }

        /** Reads whether the schedule was deleted, and if so ends the registration. */
        boolean isDeleted() {
            compare(group.read(() -> table.deletion(name).number()));
            return deleted.isDone();
        }

        private void compare(long deletion) {
            if (!known.compareAndSet(UNREAD, deletion) && deletion > known.get()) {
                deleted.complete(true);
            }
        }

        /** Arranges that the campaign is cancelled when the schedule is deleted. */
        @SuppressWarnings("FutureReturnValueIgnored") // the callbacks do not fail
        void guard(Campaign campaign) {
            watches.add(this);
            deleted.thenRun(campaign::cancel);
            campaign.finished().thenRun(() -> watches.remove(this));
            check();
        }
    }

    Deletions(ServiceGroup<CoordinationCommand, CoordinationReply> group, TaskTable table) {
        this.group = group;
        this.table = table;
        this.driver = new Driver(group.host(), "muster-schedule-deletions");
        driver.start(this::step);
    }

    Watch watch(String name) {
        return new Watch(name);
    }

    /** Requests a background check of all registrations for deleted schedules. It does not block. */
    void check() {
        due.set(true);
        driver.wake();
    }

    private Duration step() {
        // Copy the watches before the read, so that the read is newer than each of these registrations.
        List<Watch> all = due.getAndSet(false) ? List.copyOf(watches) : List.of();
        if (!all.isEmpty()) {
            try {
                List<Long> numbers = group.read(() -> all.stream()
                        .map(watch -> table.deletion(watch.name).number())
                        .toList());
                IntStream.range(0, all.size()).forEach(i -> all.get(i).compare(numbers.get(i)));
            } catch (MusterException e) {
                due.set(true);
                throw e;
            }
        }
        return Driver.IDLE;
    }

    void stop() {
        driver.stop();
    }
}
