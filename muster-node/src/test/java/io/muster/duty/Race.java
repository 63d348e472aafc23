package io.muster.duty;

import io.muster.testing.scale.Timeouts;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A harness that races threads on many fresh states and then checks each state. The threads pass through the states in
 * step, because a race lasts nanoseconds and starting a thread takes microseconds.
 *
 * <p>A race that finds nothing proves little. Each test therefore also has a faulty variant, and {@link #isLost}
 * asserts that the same check detects it.
 *
 * @param <S> the shared state
 */
public final class Race<S> {
    private static final int STRIDE = 256;
    private static final int SPACE = 16; // counters of two threads must not share a cache line
    private static final int SPINS_MAX = 50_000;
    private static final long TIMEOUT_SECONDS = Timeouts.scale(60);

    private final Supplier<S> fresh;
    private final List<Consumer<S>> actors = new ArrayList<>();
    private final List<S> states = new ArrayList<>();
    private final AtomicInteger turn = new AtomicInteger();
    private final AtomicInteger finished = new AtomicInteger();
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    private final AtomicIntegerArray progress = new AtomicIntegerArray(8 * SPACE);
    private volatile boolean over;

    private Race(Supplier<S> fresh) {
        this.fresh = fresh;
    }

    /** Creates a race without threads over the states that {@code fresh} creates. */
    public static <S> Race<S> over(Supplier<S> fresh) {
        return new Race<>(fresh);
    }

    /** Adds a thread that acts once on each state. */
    public Race<S> with(Consumer<S> actor) {
        actors.add(actor);
        return this;
    }

    /** Asserts that {@code verdict} accepts the state of every round. */
    public void holds(int rounds, Consumer<S> verdict) {
        run(() -> {
            for (int done = 0; done < rounds; done += STRIDE) {
                stride();
                states.forEach(verdict);
            }
        });
    }

    /** Asserts that {@code verdict} throws for some state. */
    public void isLost(Consumer<S> verdict) {
        run(() -> {
            long deadline = deadline();
            while (deadline - System.nanoTime() > 0) {
                try {
                    stride();
                    states.forEach(verdict);
                } catch (AssertionError noticed) {
                    return;
                }
            }
            throw new AssertionError("what is wrong on purpose was not noticed: this race proves nothing");
        });
    }

    /**
     * Sometimes parks the thread, as if it were preempted. Faulty variants call this between their steps, because a
     * real preemption there is rare.
     */
    public static void dawdle() {
        if (ThreadLocalRandom.current().nextInt(16) == 0) {
            LockSupport.parkNanos(1);
        }
    }

    private static long deadline() {
        return System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
    }

    private void run(Runnable course) {
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < actors.size(); i++) {
            int lane = i;
            threads.add(Thread.ofPlatform().daemon().name("race-" + i).start(() -> turns(lane)));
        }
        try {
            course.run();
        } finally {
            over = true;
            threads.forEach(LockSupport::unpark);
        }
    }

    private void stride() {
        states.clear();
        for (int i = 0; i < STRIDE; i++) {
            states.add(fresh.get());
        }
        finished.set(0);
        turn.incrementAndGet();
        long deadline = deadline();
        for (int spins = 0; finished.get() < actors.size(); spins++) {
            if (deadline - System.nanoTime() < 0) {
                throw new IllegalStateException("the actors do not end: one of them waits for ever");
            }
            rest(spins);
        }
        Throwable thrown = failure.getAndSet(null);
        if (thrown != null) {
            throw new AssertionError("an actor failed: " + thrown, thrown);
        }
    }

    private static void rest(int spins) {
        if (spins < 200) {
            Thread.onSpinWait();
        } else {
            LockSupport.parkNanos(20_000);
        }
    }

    private void turns(int lane) {
        SplittableRandom random = new SplittableRandom(lane);
        for (int mine = 1; !over; mine++) {
            for (int spins = 0; turn.get() < mine && !over; spins++) {
                rest(spins);
            }
            if (!over) {
                try {
                    meet(lane, (mine - 1) * STRIDE, random);
                } catch (Throwable e) {
                    failure.compareAndSet(null, e);
                }
                finished.incrementAndGet();
            }
        }
    }

    private void meet(int lane, int base, SplittableRandom random) {
        // Spinning keeps the threads in step. It is bounded, because there may be only one core.
        int spinsLeft = SPINS_MAX;
        for (int i = 0; i < STRIDE; i++) {
            progress.set(lane * SPACE, base + i);
            for (int other = 0; other < actors.size(); other++) {
                for (; spinsLeft > 0 && progress.get(other * SPACE) - base < i; spinsLeft--) {
                    Thread.onSpinWait();
                }
            }
            for (int late = random.nextInt(8); late > 0; late--) {
                Thread.onSpinWait();
            }
            actors.get(lane).accept(states.get(i));
        }
    }
}
