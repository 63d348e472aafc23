package io.muster.service.workflow.internal.throttle;

import io.muster.Host;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Waits;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a burst of attempts from exhausting the application's connection pool. Each activity has a {@link
 * ConcurrencyLimit}, and its further attempts wait in order. This class is thread-safe.
 */
public final class BurstThrottle {
    private static final Duration PERIOD = Duration.ofMillis(50);
    private static final Duration SETTLED_AFTER = Duration.ofSeconds(2);

    /** The pause after a sample is at least this multiple of its duration, which bounds the CPU use. */
    private static final int PAUSE_PER_SAMPLE = 20;

    private final Host host;
    private final int initial;
    private final Function<Thread, DatabaseUse> sampler;
    private final Runnable requestSample;

    /** The state of each activity, by name. Only registered names occur, which bounds the map. */
    private final Map<String, Activity> activities = new HashMap<>();

    private boolean sampling;

    private final class Activity {
        final ConcurrencyLimit limit =
                new ConcurrencyLimit(initial, Runtime.getRuntime().availableProcessors());
        final Set<Permit> admitted = new LinkedHashSet<>();
        final ArrayDeque<Permit> queue = new ArrayDeque<>();

        void admit() {
            while (admitted.size() < limit.value() && !queue.isEmpty()) {
                Permit next = queue.remove();
                admitted.add(next);
                next.turn.complete(true);
            }
        }
    }

    /** The admission of one attempt. */
    public final class Permit {
        private final Activity activity;
        private final Thread thread = Thread.currentThread();
        private final CompletableFuture<Boolean> turn = new CompletableFuture<>();
        private volatile @Nullable Long begunAt;

        private Permit(Activity activity) {
            this.activity = activity;
        }

        /** Reports that the attempt has its activity permit and begins. Its thread is sampled only from now on. */
        public void begin() {
            begunAt = host.nanoTime();
        }

        /** Ends the admission, or the wait for it. A repetition does nothing. */
        public void release() {
            Long since = begunAt;
            synchronized (BurstThrottle.this) {
                if (!turn.isDone()) {
                    activity.queue.remove(this);
                } else if (activity.admitted.remove(this) && since != null) {
                    activity.limit.finished(Duration.ofNanos(host.nanoTime() - since));
                }
                activity.admit();
            }
        }
    }

    /** Creates a throttle, which runs {@code requestSample} when {@link #sample} is needed soon. */
    public BurstThrottle(Host host, int initial, Runnable requestSample) {
        this(host, initial, DatabaseUse::of, requestSample);
    }

    private BurstThrottle(Host host, int initial, Function<Thread, DatabaseUse> sampler, Runnable requestSample) {
        this.host = host;
        this.initial = initial;
        this.sampler = sampler;
        this.requestSample = requestSample;
    }

    /** Returns a throttle that holds nothing back and looks at no thread. */
    public static BurstThrottle unlimited(Host host) {
        return new BurstThrottle(host, Integer.MAX_VALUE, _ -> DatabaseUse.BLOCKED_ELSEWHERE, () -> {});
    }

    /** Waits until an attempt of an activity may run on this thread. */
    public Permit acquire(String name) throws InterruptedException {
        Permit permit;
        synchronized (this) {
            Activity activity = activities.computeIfAbsent(name, _ -> new Activity());
            permit = new Permit(activity);
            activity.queue.add(permit);
            activity.admit();
            if (!permit.turn.isDone() && !sampling) {
                sampling = true;
                requestSample.run();
            }
        }
        try {
            while (!permit.turn.isDone()) {
                var _ = Waits.done(host, permit.turn, Duration.ofMinutes(1));
            }
            return permit;
        } catch (InterruptedException e) {
            permit.release();
            throw e;
        }
    }

    /** Adapts the limits to what the attempts do now, and returns the time until the next sample. */
    public Duration sample() {
        long begun = host.nanoTime();
        Map<Activity, List<Permit>> attempts = new HashMap<>();
        synchronized (this) {
            activities.values().forEach(activity -> attempts.put(activity, new ArrayList<>(activity.admitted)));
        }
        Map<Activity, ConcurrencyLimit.Sample> samples = new HashMap<>();
        attempts.forEach((activity, permits) -> samples.put(activity, sample(permits, begun)));
        boolean exhausted = samples.values().stream().anyMatch(sample -> sample.awaitingPool() > 0);
        int inCall = samples.values().stream()
                .mapToInt(ConcurrencyLimit.Sample::inCall)
                .sum();
        long now = host.nanoTime();
        synchronized (this) {
            samples.forEach((activity, sample) -> {
                activity.limit.adapt(sample, !activity.queue.isEmpty(), exhausted, inCall, now);
                activity.admit();
            });
            sampling = exhausted || waiting() > 0;
            return sampling ? Waits.max(PERIOD, Duration.ofNanos(PAUSE_PER_SAMPLE * (now - begun))) : Driver.IDLE;
        }
    }

    private ConcurrencyLimit.Sample sample(List<Permit> permits, long now) {
        Map<DatabaseUse, Integer> uses = new EnumMap<>(DatabaseUse.class);
        int running = 0;
        int settled = 0;
        for (Permit permit : permits) {
            Long since = permit.begunAt;
            if (since != null) {
                DatabaseUse use = sampler.apply(permit.thread);
                uses.merge(use, 1, Integer::sum);
                running++;
                settled += use != DatabaseUse.COMPUTES || now - since >= SETTLED_AFTER.toNanos() ? 1 : 0;
            }
        }
        return new ConcurrencyLimit.Sample(
                running,
                uses.getOrDefault(DatabaseUse.AWAITS_POOL, 0),
                uses.getOrDefault(DatabaseUse.IN_CALL, 0),
                settled);
    }

    /** Returns the number of attempts that the limits hold back. */
    public synchronized int waiting() {
        return activities.values().stream()
                .mapToInt(activity -> activity.queue.size())
                .sum();
    }
}
