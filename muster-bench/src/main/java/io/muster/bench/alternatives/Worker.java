package io.muster.bench.alternatives;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/** The part of a calling process that all systems share. It answers a {@link Deployment}, line by line. */
final class Worker {
    static final List<String> KEYS = IntStream.range(0, Integer.getInteger("bench.keys", 1_000))
            .mapToObj(i -> "k" + i)
            .toList();
    static final String VALUE = "v".repeat(100);
    static final int STEPS = 10;
    static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** The time to live of the entries that a sample hits or counts. */
    static final Duration LONG_TTL = Duration.ofDays(1);

    /** The time to live of the entries that misses store, which keeps their number steady. */
    static final Duration SHORT_TTL = Duration.ofSeconds(2);

    private static final LongAdder STARTED = new LongAdder();

    final int port;
    final int number;

    private final PrintStream answers = System.out;
    private final Map<Load, Call> calls = new EnumMap<>(Load.class);

    /** One call, which waits for its answer. */
    interface Call {
        void run(int caller) throws Exception;
    }

    /** Takes the system's first port and the number of this worker. */
    Worker(String[] args) {
        port = Integer.parseInt(args[0]);
        number = Integer.parseInt(args[1]);
        // What a library prints must not count as an answer.
        System.setOut(System.err);
        haltOnFailure();
    }

    static String randomKey() {
        return KEYS.get(ThreadLocalRandom.current().nextInt(KEYS.size()));
    }

    /** Returns a key that no cache has. */
    static String newKey() {
        return Long.toHexString(ThreadLocalRandom.current().nextLong());
    }

    static void check(boolean right) {
        if (!right) {
            throw new IllegalStateException("wrong result");
        }
    }

    /** Does all that a job does. */
    static void jobStarted() {
        STARTED.increment();
    }

    /** Returns the name of a lock that no other caller uses. */
    String lockOf(int caller) {
        return "lock-" + number + "-" + caller;
    }

    void on(Load load, Call call) {
        calls.put(load, call);
    }

    /** Serves a system that keeps no finished jobs. */
    void serve() throws IOException, InterruptedException {
        serve(() -> 0);
    }

    /** Answers until the standard input ends, and then ends the process. */
    void serve(LongSupplier storedJobs) throws IOException, InterruptedException {
        answers.println("ready");
        BufferedReader questions = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = questions.readLine(); line != null; line = questions.readLine()) {
            String[] words = line.split(" ", -1);
            answers.println(
                    switch (words[0]) {
                        case "started" -> Long.toString(STARTED.sum());
                        case "stored" -> Long.toString(storedJobs.getAsLong());
                        default -> loop(Load.valueOf(words[0]), Integer.parseInt(words[1]), Long.parseLong(words[2]));
                    });
        }
        Runtime.getRuntime().halt(0);
    }

    /** Makes an uncaught exception end the process, which the threads of a library would keep alive. */
    static void haltOnFailure() {
        Thread.currentThread().setUncaughtExceptionHandler((_, failure) -> {
            log(failure);
            Runtime.getRuntime().halt(1);
        });
    }

    private static void log(Throwable failure) {
        System.getLogger(Worker.class.getName()).log(Level.ERROR, "a call failed", failure);
    }

    /** Returns the numbers of the successful and the failed calls. */
    private String loop(Load load, int callers, long nanos) throws InterruptedException {
        Call call = Objects.requireNonNull(calls.get(load));
        LongAdder done = new LongAdder();
        AtomicLong failed = new AtomicLong();
        long begin = System.nanoTime();
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < callers; i++) {
            int caller = i;
            threads.add(Thread.ofPlatform().start(() -> {
                while (System.nanoTime() - begin < nanos) {
                    try {
                        call.run(caller);
                        done.increment();
                    } catch (Exception | LinkageError e) {
                        if (failed.getAndIncrement() == 0) {
                            log(e);
                        }
                    }
                }
            }));
        }
        for (Thread thread : threads) {
            if (!thread.join(TIMEOUT.multipliedBy(2).plusNanos(nanos))) {
                throw new IllegalStateException("a call has not returned: " + load.title);
            }
        }
        return done.sum() + " " + failed.get();
    }
}
