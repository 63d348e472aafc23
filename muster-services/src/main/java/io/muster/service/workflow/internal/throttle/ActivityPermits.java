package io.muster.service.workflow.internal.throttle;

import io.muster.Host;
import io.muster.MusterNode;
import io.muster.codes.ServiceCodes;
import io.muster.service.internal.Blocking;
import io.muster.service.internal.Waits;
import io.muster.service.internal.stalls.HeapGate;
import io.muster.service.internal.stalls.Stall;
import io.muster.service.internal.stalls.WorkKind;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the activities that run on this node, and shares the permits by a {@link FairQueue}. An activity holds no
 * permit while it waits for a service. A thread that ignores its interrupt is abandoned, and counts against a bound of
 * its own instead. This class is thread-safe.
 */
public final class ActivityPermits {
    /** How long interrupted code has to return before it is abandoned. */
    public static final Duration GRACE = Duration.ofSeconds(5);

    /** The most abandoned threads per permit. Further ones keep their permits, which bounds the number of threads. */
    private static final int ABANDONED_PER_PERMIT = 4;

    private static final Duration RESUME_WAIT = Duration.ofSeconds(2);

    private final MusterNode node;
    private final Host host;
    private final HeapGate gate;
    private final int capacity;
    private final BurstThrottle throttle;
    private final FairQueue<Turn> waiting = new FairQueue<>();
    private final ArrayDeque<Turn> resuming = new ArrayDeque<>();
    private final Set<Permit> attended = new LinkedHashSet<>();
    private final Map<String, Integer> waitersByActivity = new ConcurrentHashMap<>();
    private long movedAt;
    private int used;
    private int abandoned;

    private record Turn(String activity, CompletableFuture<Boolean> granted) {}

    /** Creates the given number of permits. */
    public ActivityPermits(MusterNode node, int capacity, BurstThrottle throttle, HeapGate gate) {
        this.throttle = throttle;
        this.node = node;
        this.host = node.host();
        this.gate = gate;
        this.capacity = capacity;
    }

    /**
     * The attempt that holds a permit.
     *
     * @param activity the name of its activity
     * @param workflowKey the key of its execution
     * @param interrupted tells, on any thread, whether the engine has interrupted it
     * @param onBlocked learns when its thread begins and ends to wait for a service
     * @param onAbandoned receives its thread when that is abandoned
     */
    public record Holder(
            String activity,
            String workflowKey,
            BooleanSupplier interrupted,
            Consumer<Boolean> onBlocked,
            Consumer<Thread> onAbandoned) {}

    /** The permit of one attempt. Only the attempt's thread calls its methods. */
    public final class Permit implements Blocking.Listener, AutoCloseable {
        private final Holder holder;
        private final BurstThrottle.Permit admission;
        private final Thread thread = Thread.currentThread();
        /** Whether this counts in {@code used}. Guarded by the enclosing object. */
        private boolean held = true;

        private Runnable leaveGate = () -> {};
        private boolean reportedBlocked;
        /** When the interrupted thread will be abandoned, or null before the interrupt. Only the watchdog uses it. */
        private @Nullable Long abandonAt;

        private Permit(Holder holder, BurstThrottle.Permit admission) {
            this.admission = admission;
            this.holder = holder;
        }

        @Override
        public void blocked() {
            synchronized (ActivityPermits.this) {
                reportedBlocked = attended.contains(this);
                if (!reportedBlocked) {
                    return;
                }
                giveBack();
            }
            holder.onBlocked().accept(true);
        }

        @Override
        public void resumed() {
            if (!reportedBlocked) {
                return;
            }
            holder.onBlocked().accept(false);
            try {
                if (!take(holder.activity(), true)) {
                    overdraw(holder.activity());
                }
            } catch (InterruptedException e) {
                overdraw(holder.activity());
                Thread.currentThread().interrupt();
            }
            synchronized (ActivityPermits.this) {
                held = true;
                if (!attended.contains(this)) {
                    giveBack();
                }
            }
        }

        @Override
        public void close() {
            Blocking.listen(null);
            leaveGate.run();
            admission.release();
            synchronized (ActivityPermits.this) {
                if (attended.remove(this)) {
                    giveBack();
                } else if (abandoned-- > abandonedMax()) {
                    release(holder.activity());
                }
            }
        }

        private void giveBack() {
            if (held) {
                held = false;
                release(holder.activity());
            }
        }

        private boolean overdue() {
            if (abandonAt == null && holder.interrupted().getAsBoolean()) {
                abandonAt = Waits.deadline(host, GRACE);
            }
            return abandonAt != null && !Waits.left(host, abandonAt).isPositive();
        }
    }

    /** Waits for a permit for this thread. */
    public Permit acquire(Holder holder) throws InterruptedException {
        BurstThrottle.Permit admission = throttle.acquire(holder.activity());
        try {
            waitersByActivity.merge(holder.activity(), 1, Integer::sum);
            var _ = take(holder.activity(), false);
        } catch (InterruptedException e) {
            admission.release();
            throw e;
        } finally {
            waitersByActivity.computeIfPresent(holder.activity(), (_, count) -> count == 1 ? null : count - 1);
        }
        admission.begin();
        Permit permit = new Permit(holder, admission);
        synchronized (this) {
            attended.add(permit);
        }
        try {
            permit.leaveGate = gate.enter(node);
        } catch (InterruptedException e) {
            permit.close();
            throw e;
        }
        Blocking.listen(permit);
        return permit;
    }

    /** Abandons the threads that have ignored their interrupt for {@code GRACE}, and reports each with its stack. */
    public void abandonOverdue(BiConsumer<Holder, Throwable> report) {
        List<Permit> permits;
        synchronized (this) {
            permits = List.copyOf(attended);
        }
        for (Permit permit : permits) {
            if (permit.overdue() && abandon(permit)) {
                Throwable where = new Throwable("the stack of the activity's thread");
                where.setStackTrace(permit.thread.getStackTrace());
                permit.holder.onAbandoned().accept(permit.thread);
                report.accept(permit.holder, where);
            }
        }
    }

    private synchronized boolean abandon(Permit permit) {
        if (!attended.remove(permit)) {
            return false;
        }
        if (++abandoned > abandonedMax()) {
            overdraw(permit.holder.activity());
        }
        permit.giveBack();
        permit.admission.release();
        return true;
    }

    /** Returns how many abandoned threads can exist without a permit. */
    public int abandonedMax() {
        return ABANDONED_PER_PERMIT * capacity;
    }

    /**
     * Waits for a permit, and returns whether it got one. Work that has begun goes first and waits only briefly: its
     * timeout is running, and the holders of the permits may need its connection or its lock.
     */
    private boolean take(String activity, boolean begun) throws InterruptedException {
        Turn turn = new Turn(activity, new CompletableFuture<>());
        synchronized (this) {
            movedAt = queued() == 0 ? host.nanoTime() : movedAt;
            if (begun) {
                resuming.addFirst(turn);
            } else {
                waiting.add(activity, turn);
            }
            grant();
            if (turn.granted().isDone()) {
                return true;
            }
        }
        try {
            while (!Waits.done(host, turn.granted(), begun ? RESUME_WAIT : Duration.ofMinutes(1))) {
                if (begun) {
                    return !leave(turn);
                }
            }
            return true;
        } catch (InterruptedException e) {
            if (!leave(turn)) {
                release(activity);
            }
            throw e;
        }
    }

    private synchronized boolean leave(Turn turn) {
        return waiting.remove(turn.activity(), turn) || resuming.remove(turn);
    }

    private int queued() {
        return waiting.size() + resuming.size();
    }

    /** Takes a permit even beyond the capacity. No further one is granted until the excess has been released. */
    private synchronized void overdraw(String activity) {
        used++;
        waiting.count(activity, 1);
    }

    private synchronized void release(String activity) {
        used--;
        waiting.count(activity, -1);
        grant();
    }

    private void grant() {
        while (used < capacity) {
            Turn next = resuming.isEmpty() ? waiting.poll(capacity - used) : resuming.poll();
            if (next == null) {
                return;
            }
            overdraw(next.activity());
            movedAt = host.nanoTime();
            next.granted().complete(true);
        }
    }

    /** Returns the text that an execution's {@code describe()} shows while an attempt waits for a permit. */
    public synchronized String describeWait(String node) {
        if (queued() == 0 && throttle.waiting() > 0) {
            return "its turn on node '" + node
                    + "', which protects the connection pool (see muster.workflow.burst-activities)";
        }
        int kept = abandoned - abandonedMax();
        return "a free activity slot on node '" + node + "' (muster.workflow.max-activities=" + capacity + ")"
                + (kept > 0 ? "; abandoned threads hold " + kept + ", see " + ServiceCodes.THREAD_ABANDONED : "");
    }

    /** Returns the activities that get no permit because others hold all. One that holds some has only a backlog. */
    public synchronized List<Stall> stalls() {
        if (queued() == 0) {
            return List.of();
        }
        Set<String> holders = attended.stream()
                .filter(permit -> permit.held)
                .map(permit -> permit.holder.activity())
                .collect(Collectors.toCollection(TreeSet::new));
        String cause = "all activity slots of its node are held by "
                + (holders.isEmpty() ? "abandoned threads" : String.join(", ", holders));
        return waitersByActivity.keySet().stream()
                .filter(activity -> !holders.contains(activity))
                .map(activity -> new Stall(
                        WorkKind.STEP, "activity " + activity, cause, "", Duration.ofNanos(host.nanoTime() - movedAt)))
                .toList();
    }

    /** Returns how many abandoned threads still run. */
    public synchronized long abandoned() {
        return abandoned;
    }

    /** Returns how many permits are held. */
    public synchronized long used() {
        return used;
    }

    /** Returns how many attempts wait for a permit or for the throttle. */
    public synchronized long waiting() {
        return (long) queued() + throttle.waiting();
    }
}
