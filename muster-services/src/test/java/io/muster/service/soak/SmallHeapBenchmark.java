package io.muster.service.soak;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.soak.Shop.Kind;
import io.muster.testing.proxy.FreePort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A soak of three processes with the default limits in 512 MB each. It fills every budget, then operates the cluster
 * under a steady load. No build runs it unless it is named; {@code -Dmuster.soak.minutes} sets its length.
 */
class SmallHeapBenchmark {
    private static final Duration LENGTH = Duration.ofMinutes(Long.getLong("muster.soak.minutes", 30));
    private static final Duration PATIENCE = Duration.ofMinutes(4);
    private static final List<String> IDS = List.of("n1", "n2", "n3");

    /** This many refusals in a row show that all shards refuse a kind. */
    private static final int REFUSALS = 60;

    /** The jobs whose history exceeds all shards. */
    private static final int HISTORY = 4000;

    /** By how much the live heap may rise, for the recent log entries and a snapshot in progress. */
    private static final int RISE_MEBIBYTES = 20;

    private final long began = System.nanoTime();
    private final List<FreePort> ports =
            Stream.generate(FreePort::lease).limit(IDS.size()).toList();
    private final Map<String, ShopProcess> nodes = new ConcurrentHashMap<>();
    private final Queue<Acknowledged> acknowledged = new ConcurrentLinkedQueue<>();
    private final Queue<String> shutOut = new ConcurrentLinkedQueue<>();
    private final AtomicInteger numbers = new AtomicInteger();
    private volatile boolean loading = true;

    @TempDir
    Path directory;

    private record Acknowledged(Kind kind, int number, long receipt) {}

    @AfterEach
    void stop() {
        loading = false;
        nodes.values().forEach(ShopProcess::kill);
        ports.forEach(FreePort::close);
    }

    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void fullBudgetsFitTheHeapThroughEveryOperation() throws Exception {
        for (String id : IDS) {
            Files.deleteIfExists(ShopProcess.log(id));
            start(id, "first", false);
        }
        awaitReady();
        fill();
        CompletableFuture<?> load = CompletableFuture.runAsync(this::load, task -> new Thread(task, "load").start());
        List<Long> heaps = new ArrayList<>(List.of(holdUntil(30, "full")));

        for (String id : IDS) {
            nodes.get(id).stop();
            start(id, "second", false);
            awaitReady();
        }
        await("n1", "build", "second");
        heaps.add(holdUntil(45, "rolled out"));

        assertEquals("true", nodes.get("n2").ask("backup"));
        heaps.add(holdUntil(60, "backed up"));

        nodes.values().parallelStream().forEach(ShopProcess::kill);
        for (String id : IDS) {
            start(id, "second", false);
        }
        awaitReady();
        heaps.add(holdUntil(75, "killed all"));

        nodes.get("n3").kill();
        start("n3", "second", true);
        awaitReady();
        heaps.add(holdUntil(97, "replaced n3"));

        loading = false;
        load.join();
        verify();
        assertEquals(List.of(), shutOut.stream().limit(5).toList(), "full budgets have refused other work");
        assertTrue(Collections.max(heaps) <= heaps.getFirst() + RISE_MEBIBYTES, "the live heap has risen: " + heaps);
        report("passed, with live heaps of " + heaps + " MiB");
    }

    private void start(String id, String build, boolean replaces) throws IOException {
        String peers =
                IDS.stream().map(each -> each + "=127.0.0.1:" + port(each)).collect(Collectors.joining(","));
        nodes.put(
                id,
                new ShopProcess(id, port(id), peers, directory.resolve(replaces ? id + "-new" : id), build, replaces));
        report("started " + id + " with the " + build + " build");
    }

    private int port(String id) {
        return ports.get(IDS.indexOf(id)).number();
    }

    private Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - began);
    }

    private void report(String text) {
        System.out.printf("soak %4d s, %d calls acknowledged: %s%n", elapsed().toSeconds(), acknowledged.size(), text);
    }

    private void awaitReady() throws IOException {
        for (String id : IDS) {
            await(id, "ready", "true");
        }
    }

    private void await(String id, String question, String expected) throws IOException {
        Duration deadline = elapsed().plus(PATIENCE);
        for (String answer = nodes.get(id).ask(question);
                !answer.equals(expected);
                answer = nodes.get(id).ask(question)) {
            checkLogs();
            assertTrue(elapsed().compareTo(deadline) < 0, id + " answers '" + question + "' with " + answer);
            LockSupport.parkNanos(Duration.ofMillis(500).toNanos());
        }
    }

    private static void checkLogs() throws IOException {
        for (String id : IDS) {
            assertFalse(
                    Files.readString(ShopProcess.log(id)).contains("OutOfMemoryError"), id + " has run out of memory");
        }
    }

    private String call(Kind kind) {
        int number = numbers.incrementAndGet();
        String answer = nodes.get(IDS.get(new SplittableRandom(number).nextInt(IDS.size())))
                .ask("call " + kind + " " + number);
        if (answer.startsWith(ShopProcess.REFUSED)) {
            if (kind.steady) {
                shutOut.add(kind + " " + answer);
            }
        } else if (!answer.startsWith(ShopProcess.FAILED)) {
            acknowledged.add(new Acknowledged(kind, number, Long.parseLong(answer)));
        }
        return answer;
    }

    private void fill() throws IOException {
        IntStream.range(0, HISTORY).forEach(i -> call(Kind.JOB));
        report("history is full");
        for (Kind kind : Stream.of(Kind.values()).filter(each -> !each.steady).toList()) {
            Duration deadline = elapsed().plus(PATIENCE);
            String answer = "";
            for (int refusals = 0;
                    refusals < REFUSALS;
                    refusals = answer.startsWith(ShopProcess.REFUSED) ? refusals + 1 : 0) {
                answer = call(kind);
                if (answer.startsWith(ShopProcess.FAILED)) {
                    checkLogs();
                }
                assertTrue(elapsed().compareTo(deadline) < 0, kind + " is not refused: " + answer);
            }
            report(kind + " " + answer);
        }
    }

    /** Calls every kind once a second, so that each takes any room that becomes free. */
    private void load() {
        while (loading) {
            Stream.of(Kind.values()).forEach(this::call);
            LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
        }
    }

    /** Lets the load run until a percentage of the length, and returns the median of the largest live heap in MiB. */
    private long holdUntil(int percent, String phase) throws IOException {
        List<Long> samples = new ArrayList<>();
        while (samples.size() < 3 || elapsed().toSeconds() < LENGTH.toSeconds() * percent / 100) {
            LockSupport.parkNanos(LENGTH.dividedBy(60).toNanos());
            checkLogs();
            List<Long> heaps = IDS.stream()
                    .map(id -> Long.valueOf(nodes.get(id).ask("heap")))
                    .toList();
            samples.add(Collections.max(heaps));
            report(phase + ", live heaps " + heaps + " MiB");
        }
        for (String id : IDS) {
            assertEquals("0", nodes.get(id).ask("metric muster_divergences_total"), id);
        }
        Collections.sort(samples);
        return samples.get(samples.size() / 2);
    }

    /** Asks the new node for everything that was acknowledged. The history of a job without a key may have gone. */
    private void verify() throws IOException {
        Map<Kind, Long> last = new TreeMap<>();
        for (Acknowledged each : acknowledged) {
            if (each.kind() == Kind.WRITE || each.kind() == Kind.CONSUMED_MESSAGE) {
                // After a loss, a serial or an offset would be given again.
                assertTrue(each.receipt() > last.getOrDefault(each.kind(), -1L), each::toString);
                last.put(each.kind(), each.receipt());
            } else if (each.kind() != Kind.JOB) {
                await("n3", "keeps " + each.kind() + " " + each.number() + " " + each.receipt(), "true");
            }
        }
        assertEquals(
                Set.of(Kind.values()),
                acknowledged.stream().map(Acknowledged::kind).collect(Collectors.toSet()));
        checkLogs();
    }
}
