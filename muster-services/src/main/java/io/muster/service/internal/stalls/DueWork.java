package io.muster.service.internal.stalls;

import io.muster.Host;
import io.muster.service.internal.TimerDriver;
import io.muster.service.internal.Waits;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the progress of one piece of work on this node. While the work is due, it is reported as a {@link Stall}.
 * Thread-safe.
 */
public final class DueWork implements TimerDriver.Progress {
    /** The reference is weak, because a thread of the application may outlive Muster's class loader. */
    private static final ThreadLocal<WeakReference<DueWork>> OF_THREAD =
            ThreadLocal.withInitial(() -> new WeakReference<>(null));

    private final Set<DueWork> due;
    private final Host host;
    private final WorkKind kind;
    private final String subject;
    private volatile long since;
    private boolean closed;
    private volatile @Nullable Supplier<Duration> sinceSuccess;
    private volatile Reason reason = new Reason("", "", false);

    private record Reason(String cause, String example, boolean refused) {}

    DueWork(Set<DueWork> due, Host host, WorkKind kind, String subject) {
        this.due = due;
        this.host = host;
        this.kind = kind;
        this.subject = subject;
    }

    /** Records that the work is due, unless it already is. The cause is reported if the work makes no progress. */
    @Override
    public void begin(String cause, String example) {
        OF_THREAD.set(new WeakReference<>(this));
        if (!due.contains(this)) {
            heldUp(cause, example);
        }
    }

    /** Records that the work is due, and why an attempt has made no progress. */
    public void heldUp(String cause, String example) {
        hold(new Reason(cause, example, false));
    }

    /**
     * Reports this work in place of the work that the thread has begun. The returned action ends this work, and begins
     * the other anew.
     */
    public Runnable replaceCurrent(String cause, String example) {
        DueWork replaced = OF_THREAD.get().get();
        if (replaced != null) {
            replaced.end();
        }
        heldUp(cause, example);
        return () -> {
            end();
            if (replaced != null) {
                replaced.begin(replaced.reason.cause, replaced.reason.example);
            }
        };
    }

    /** Like {@link #heldUp}, for work that a database or another group has refused. */
    public void refused(String cause, String example) {
        hold(new Reason(cause, example, true));
    }

    private synchronized void hold(Reason why) {
        reason = why;
        if (!closed && !due.contains(this)) {
            since = host.nanoTime();
            due.add(this);
        }
    }

    /** Lets a success of other work of the same kind count as progress. {@code age} returns the time since the last. */
    public DueWork sharing(Supplier<Duration> age) {
        sinceSuccess = age;
        return this;
    }

    /** Records that the work which this thread has begun waits for a rate. That time does not count. */
    public static void waitsForRate(Duration time) {
        DueWork work = OF_THREAD.get().get();
        if (work != null) {
            work.postpone(time);
        }
    }

    private synchronized void postpone(Duration time) {
        since += time.toNanos();
    }

    /** Records that the work has made progress and is not finished, which resets the age of its stall. */
    public void progressed() {
        since = host.nanoTime();
    }

    /** Records that the work has left this node. Later reports of a thread that still runs are ignored. */
    @Override
    public synchronized void close() {
        closed = true;
        end();
    }

    /** Records that the work is done, or is no longer due. */
    @Override
    public void end() {
        if (equals(OF_THREAD.get().get())) {
            OF_THREAD.remove();
        }
        due.remove(this);
    }

    Stall stall() {
        Reason known = reason;
        Duration age = Duration.ofNanos(Math.max(0, host.nanoTime() - since));
        Supplier<Duration> shared = known.refused ? null : sinceSuccess;
        return new Stall(
                kind,
                subject,
                known.cause,
                known.example,
                shared == null ? age : Waits.min(age, shared.get()),
                known.refused);
    }
}
