package io.muster.duty;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Wakes the thread that owns a set of mailboxes, at the cost of one read while that thread is awake. The owner calls
 * {@link #sleep()}, checks its mailboxes again, waits, and calls {@link #awake()}. A producer signals after it has
 * offered work, so either the owner's last check sees the work or the producer sees the owner asleep.
 */
public final class WakeSignal {
    private final AtomicBoolean sleeping = new AtomicBoolean();
    private volatile @Nullable Runnable waking;
    private volatile @Nullable Thread parked;
    private volatile LongConsumer parking = nanos -> LockSupport.parkNanos(this, nanos);

    /** Creates a signal that wakes its owner by unparking the thread passed to {@link #ownedBy}. */
    public WakeSignal() {}

    /** Sets the consumer thread, which waits on this signal and which {@link #wake()} unparks. */
    public void ownedBy(Thread owner) {
        parked = owner;
    }

    /**
     * Sets a custom action that wakes the waiting consumer thread. The action replaces the default of unparking that
     * thread, and may be run by any thread.
     */
    public void wakeBy(Runnable waking) {
        this.waking = waking;
    }

    /**
     * Sets the function that the consumer thread calls to wait, instead of parking. The simulator uses it to schedule
     * the consumer's next iteration in virtual time.
     *
     * @param other receives the longest wait in nanoseconds, and may return early
     */
    public void waitBy(LongConsumer other) {
        parking = other;
    }

    /**
     * Tells producers that the consumer thread is about to wait and must be woken for new work. The consumer must then
     * check for work once more before it parks.
     */
    public void sleep() {
        sleeping.set(true);
    }

    /** Records that the consumer thread has stopped waiting, so that producers need not wake it. */
    public void awake() {
        // An opaque write suffices, because a stale value causes only a needless wake-up.
        sleeping.setOpaque(false);
    }

    /** Wakes the consumer thread if it is waiting for work. Producers call this after they have added work. */
    public void wakeIfWaiting() {
        if (sleeping.get() && sleeping.compareAndSet(true, false)) {
            wake();
        }
    }

    /**
     * Wakes the consumer thread, or makes its next wait return immediately. A mailbox wakes its consumer itself, so
     * call this only for work that arrives in another way.
     */
    public void wake() {
        Runnable other = waking;
        if (other != null) {
            other.run();
        } else {
            LockSupport.unpark(parked);
        }
    }

    /** Parks the consumer thread until {@link #wake()} is called or the timeout expires. May also return spuriously. */
    public void park(long nanos) {
        parking.accept(nanos);
    }

    /**
     * Parks the consumer thread until it is woken or the timeout expires. Returns immediately if the mailbox is not
     * empty, and may also return spuriously.
     */
    public void park(Mailbox<?> mailbox, long nanos) {
        sleep();
        if (mailbox.isEmpty()) {
            parking.accept(nanos);
        }
        awake();
    }
}
