package io.muster.testing;

import io.muster.testing.sim.Counts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Runs a range of randomized simulations on several threads, each simulation on a single thread. Usage as a program:
 * {@code java -cp ... io.muster.testing.Seeds FROM COUNT [THREADS]}.
 */
public final class Seeds {
    private static final int FAILURES_MAX = 3;

    private final TreeMap<Long, Long> hashes = new TreeMap<>();
    private final TreeMap<Long, AssertionError> failures = new TreeMap<>();
    private final Totals totals = new Totals();

    private Seeds() {}

    /**
     * Runs one randomized simulation for each seed in a range. Stops early after a few failures, and reduces each
     * failure to a small set of faults that reproduces it. If the range has a single seed, system properties such as
     * {@code -Dmuster.sim.faults} can restrict which faults are injected.
     *
     * @param from first seed
     * @param count number of seeds
     * @param threads number of threads
     * @return the results
     */
    public static Seeds run(long from, long count, int threads) {
        boolean whole = Replay.asked(from).isWhole();
        if (!whole && count != 1) {
            throw new IllegalArgumentException(Replay.asked(from) + ": these properties select part of one seed, but "
                    + count + " seeds were requested");
        }
        Seeds seeds = new Seeds();
        AtomicLong next = new AtomicLong(from);
        List<Thread> workers = new ArrayList<>();
        for (int i = 0; i < threads; i++) {
            workers.add(Thread.ofPlatform().name("muster-sim-" + i).start(() -> seeds.work(next, from + count)));
        }
        for (Thread worker : workers) {
            join(worker);
        }
        if (whole && !Minimiser.Budget.DEFAULT.time().isZero()) {
            seeds.minimise();
        }
        return seeds;
    }

    private static void join(Thread worker) {
        try {
            worker.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while simulations were running", e);
        }
    }

    private void minimise() {
        for (Map.Entry<Long, AssertionError> failure : failures.entrySet()) {
            if (failure.getValue() instanceof SimFailure whole) {
                failure.setValue(Minimiser.smallest(failure.getKey(), whole));
            }
        }
    }

    private void work(AtomicLong next, long end) {
        long seed = next.getAndIncrement();
        while (seed < end && !failed()) {
            try {
                add(SwarmRun.run(Replay.asked(seed)));
            } catch (AssertionError failure) {
                add(seed, failure);
            } catch (RuntimeException | Error broken) {
                String repeat = "\nrepeat with: " + Replay.asked(seed).command();
                add(seed, new AssertionError("seed " + seed + " crashed the simulator: " + broken + repeat, broken));
            }
            seed = next.getAndIncrement();
        }
    }

    private synchronized boolean failed() {
        return failures.size() >= FAILURES_MAX;
    }

    private synchronized void add(long seed, AssertionError failure) {
        failures.put(seed, failure);
    }

    private synchronized void add(SwarmRun.Result result) {
        hashes.put(result.seed(), result.hash());
        totals.add(result);
    }

    /**
     * Returns, for each seed whose simulation passed, a hash of all events of that simulation.
     *
     * @return the hashes by seed
     */
    public SortedMap<Long, Long> hashes() {
        return new TreeMap<>(hashes);
    }

    /**
     * Returns one error for each simulation that failed, ordered by seed.
     *
     * @return empty if every seed passed
     */
    public List<AssertionError> failures() {
        return List.copyOf(failures.values());
    }

    /**
     * Returns how often each kind of event, such as a lost frame, occurred in all simulations together.
     *
     * @return the counts
     */
    public Counts counts() {
        return totals.counts();
    }

    /**
     * Returns the total simulated time of all seeds.
     *
     * @return seconds
     */
    public long simulatedSeconds() {
        return totals.simulatedSeconds();
    }

    @Override
    public String toString() {
        return totals + ", " + failures.size() + " failures";
    }

    /**
     * Runs one randomized simulation for each seed in a range, and prints a hash of each simulation's events. Exits
     * with status 1 if any simulation failed.
     *
     * @param arguments first seed, number of seeds, and optionally the number of threads
     */
    public static void main(String[] arguments) {
        int threads = arguments.length > 2 ? Integer.parseInt(arguments[2]) : 1;
        Seeds seeds = run(Long.parseLong(arguments[0]), Long.parseLong(arguments[1]), threads);
        seeds.hashes.forEach((seed, hash) -> System.out.println(seed + " " + Long.toHexString(hash)));
        for (AssertionError failure : seeds.failures.values()) {
            System.out.println(failure.getMessage());
        }
        System.out.print(seeds.counts());
        System.out.println(seeds);
        if (!seeds.failures.isEmpty()) {
            System.exit(1);
        }
    }
}
