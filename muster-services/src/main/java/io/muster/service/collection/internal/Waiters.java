package io.muster.service.collection.internal;

import io.muster.CallInterruptedException;
import io.muster.ClusterStatus;
import io.muster.Host;
import io.muster.MusterException;
import io.muster.MusterNode;
import io.muster.NotReadyException;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Waits;
import io.muster.service.internal.Wakeup;
import io.muster.service.internal.WorkflowThread;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The threads of this node that wait for a queue, a latch or a barrier. This class is thread-safe. */
final class Waiters {
    private static final Duration RETRY_AFTER = Duration.ofMillis(100);

    private final Host host;
    private final DataTable table;
    private final @Nullable DataReads leader;
    private final String incarnation;
    private final AtomicLong calls = new AtomicLong();

    /**
     * The waiters of each collection. The lists are immutable, so that delivering a notice needs no lock that a virtual
     * thread may hold.
     */
    private final Map<String, List<Waiter>> byName = new ConcurrentHashMap<>();

    private volatile boolean stopped;

    /** What one call waits for. */
    interface Goal<T> {
        /**
         * Tries once, and returns the result or empty. If {@code fresh} is false, an empty result may be based on a
         * stale local read.
         */
        Optional<T> attempt(boolean fresh);

        /** Returns whether a change needs another attempt. It runs on another thread, and must not block. */
        boolean affectedBy(DataTable.Changed change);

        /** Returns a query whose number is positive if another attempt may succeed. A client waits for that. */
        DataQuery condition();

        /**
         * Returns whether the waiting calls compete for one result. If so, a change wakes only the oldest call, which
         * wakes the next when it ends.
         */
        default boolean competes() {
            return false;
        }
    }

    private record Waiter(Goal<?> goal, Wakeup wakeup) {}

    /** Creates the waiters of a member, or those of a client, which gets no notices and asks the leader. */
    Waiters(MusterNode node, DataTable table, @Nullable DataReads leader) {
        this.leader = leader;
        this.host = node.host();
        this.table = table;
        this.incarnation = node.id() + "/" + host.clock().millis() + "/" + host.nanoTime() + "/";
    }

    /** Returns an id that no other call in the cluster has. */
    Bytes nextCall() {
        return Bytes.of((incarnation + calls.incrementAndGet()).getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Waits for a goal, and returns its result, or empty after {@code wait}. A retryable failure is thrown only once
     * that time has passed.
     */
    <T> Optional<T> await(String name, Duration wait, Goal<T> goal) throws InterruptedException {
        WorkflowThread.forbid("a service");
        long deadline = Waits.deadline(host, wait);
        Waiter waiter = new Waiter(goal, new Wakeup(host));
        table.watch(name, 1);
        byName.merge(
                name,
                List.of(waiter),
                (all, one) -> Stream.concat(all.stream(), one.stream()).toList());
        try {
            return repeat(name, goal, waiter, deadline);
        } finally {
            table.watch(name, -1);
            List<Waiter> left = byName.computeIfPresent(
                    name,
                    (_, all) -> all.size() == 1
                            ? null
                            : all.stream()
                                    .filter(other -> !other.equals(waiter))
                                    .toList());
            if (left != null && goal.competes()) {
                left.getFirst().wakeup().signal();
            }
        }
    }

    private <T> Optional<T> repeat(String name, Goal<T> goal, Waiter waiter, long deadline)
            throws InterruptedException {
        boolean fresh = true;
        long seen = -1;
        while (true) {
            host.sleep(Duration.ZERO);
            if (stopped) {
                throw new NotReadyException(ClusterStatus.Phase.STOPPING, "the node is stopping", null);
            }
            boolean last = !Waits.left(host, deadline).isPositive();
            try {
                Optional<T> result = goal.attempt(fresh || last);
                if (result.isPresent() || last) {
                    return result;
                }
                fresh = false;
            } catch (CallInterruptedException e) {
                Thread.interrupted();
                throw new InterruptedException(e.getMessage());
            } catch (MusterException e) {
                if (!isTransient(e) || !Waits.left(host, deadline).isPositive()) {
                    throw e;
                }
                fresh = true;
            }
            Duration pause = Waits.min(Waits.left(host, deadline), fresh ? RETRY_AFTER : Driver.IDLE);
            if (leader != null && !fresh && isNext(name, waiter)) {
                // Passes the last version seen, so that a condition that stays true does not make this loop spin.
                seen = leader.await(new DataReads.Await(name, goal.condition(), seen), pause)
                        .orElse(seen);
            } else {
                waiter.wakeup().await(pause);
            }
        }
    }

    private boolean isNext(String name, Waiter waiter) {
        return !waiter.goal().competes()
                || byName.getOrDefault(name, List.of(waiter)).getFirst().equals(waiter);
    }

    private static boolean isTransient(MusterException failure) {
        boolean ended =
                failure instanceof NotReadyException node && node.phase().compareTo(ClusterStatus.Phase.RUNNING) > 0;
        return failure.retryable() && !ended;
    }

    void onNotice(Object notice) {
        if (notice instanceof DataTable.Changed change) {
            for (Waiter waiter : byName.getOrDefault(change.name(), List.of())) {
                if (waiter.goal().affectedBy(change)) {
                    waiter.wakeup().signal();
                }
                if (waiter.goal().competes()) {
                    return;
                }
            }
        }
    }

    void wakeAll() {
        byName.values().forEach(all -> all.forEach(waiter -> waiter.wakeup().signal()));
    }

    void stop() {
        stopped = true;
        wakeAll();
    }
}
