package io.muster.example.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.example.RequestKeys;
import io.muster.testing.process.Answer;
import io.muster.testing.process.Await;
import io.muster.testing.scale.Timeouts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongConsumer;

/**
 * Writes to a counter and to wallets of the example, through the ready pods of some Services. Each value has one
 * writer, which repeats a failed write with the same key. It therefore notices a lost or doubled write at the next one.
 */
public final class ServiceLoad implements AutoCloseable {

    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final Duration PATIENCE = Timeouts.minutes(1);
    private static final int WALLETS = 24;

    private final Kubelet kubelet;
    private final List<String> services;
    private final Set<Long> steps;
    private final List<CompletableFuture<Void>> writers = new ArrayList<>();
    private final Map<String, AtomicLong> answers = new ConcurrentHashMap<>();
    private final List<String> failures = new CopyOnWriteArrayList<>();
    private final AtomicLong counter = new AtomicLong();
    private final AtomicLong deposits = new AtomicLong();
    private volatile boolean closed;

    /**
     * Starts the writers.
     *
     * @param steps the amounts by which the releases raise a counter for a delta of 1
     */
    public ServiceLoad(Kubelet kubelet, List<String> services, Set<Long> steps) {
        this.kubelet = kubelet;
        this.services = services;
        this.steps = steps;
        repeat(this::count);
        repeat(this::deposit);
    }

    private void repeat(LongConsumer write) {
        writers.add(CompletableFuture.runAsync(
                () -> {
                    for (long round = 0; !closed; round++) {
                        write.accept(round);
                        Kubelet.pause(PAUSE);
                    }
                },
                task -> Thread.ofPlatform().daemon().start(task)));
    }

    private void count(long round) {
        long value = number(
                "value",
                pod -> pod.http(
                        "POST", "/counters/load/add?delta=1", "", "Idempotency-Key", RequestKeys.of("c" + round)));
        long before = counter.getAndSet(value);
        assertTrue(steps.contains(value - before), () -> "the counter went from " + before + " to " + value);
        assertEquals(value, number("value", pod -> pod.http("GET", "/counters/load", "")), "a read after the write");
    }

    private void deposit(long round) {
        String path = "/wallets/w" + round % WALLETS + "/deposits";
        String body = "{\"cents\":1,\"ref\":\"d" + round + "\"}";
        assertEquals(
                round / WALLETS + 1,
                number("balance", pod -> pod.http("POST", path, body, "Idempotency-Key", "d" + round)),
                path);
        deposits.incrementAndGet();
    }

    private long number(String field, Function<Pod, Answer> request) {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        String last = "no pod is ready";
        while (System.nanoTime() - deadline < 0) {
            List<Pod> ready = services.stream()
                    .flatMap(service -> kubelet.endpoints(service).stream())
                    .toList();
            if (!ready.isEmpty()) {
                Pod pod = ready.get(ThreadLocalRandom.current().nextInt(ready.size()));
                Answer answer = request.apply(pod);
                if (answer.ok()) {
                    answers.computeIfAbsent(pod.name(), name -> new AtomicLong())
                            .incrementAndGet();
                    return Long.parseLong(answer.field(field));
                }
                last = pod + " answered " + answer;
            }
            failures.add(last);
            Kubelet.pause(PAUSE);
        }
        throw new AssertionError("a request has failed for " + PATIENCE + ": " + last);
    }

    /** Returns why requests have failed, although their repetition has succeeded. */
    public List<String> failures() {
        return List.copyOf(failures);
    }

    /** Throws the failure of a writer. */
    public void check() {
        writers.forEach(writer -> writer.getNow(null));
    }

    /** Waits until every wallet has been written to again, and each of the given pods has answered. */
    public void awaitProgress(List<Pod> pods) {
        long goal = deposits.get() + WALLETS + 1;
        long counted = counter.get();
        answers.clear();
        Await.until("the writers continue", PATIENCE.multipliedBy(3), () -> {
            check();
            return deposits.get() >= goal
                    && counter.get() > counted
                    && pods.stream().map(Pod::name).allMatch(answers::containsKey);
        });
    }

    @Override
    public String toString() {
        return deposits + " deposits";
    }

    @Override
    public void close() {
        closed = true;
        writers.forEach(CompletableFuture::join);
    }
}
