package io.muster.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.process.Answer;
import io.muster.testing.process.Await;
import io.muster.testing.process.NodeClient;
import io.muster.testing.process.NodeProcess;
import io.muster.testing.process.ProcessCluster;
import io.muster.testing.proxy.Link;
import io.muster.testing.scale.Timeouts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Wallets on three processes: callers repeat their calls with the same key while one fault follows another. */
@Tag("deep")
class WalletsIT {
    private static final Duration TIMEOUT = Timeouts.minutes(2);
    private static final List<String> WALLETS = List.of("a", "b", "c", "d");
    private static final long DELAY = 3000;
    private static final long FIRST_REQUEST_MILLIS = 700;
    private static final long LONGEST_REQUEST_MILLIS = 5000;

    @TempDir
    Path directory;

    private final AtomicInteger rounds = new AtomicInteger();
    private final Map<String, Long> notBefore = new ConcurrentHashMap<>();
    private final List<Future<List<String>>> sent = new ArrayList<>();
    private volatile boolean loading = true;
    private ProcessCluster cluster;

    @Test
    void keepTheirContractUnderFaults() throws Exception {
        try (TestSink sink = new TestSink();
                ProcessCluster started =
                        ProcessCluster.start(3, directory, ExampleNodes.command(sink.option(), "-Xmx256m"));
                ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor()) {
            cluster = started;
            sink.answer(effect -> effect.key().equals("poison") ? 500 : 200);
            cluster.awaitReady();
            checkAnswers();
            WALLETS.forEach(wallet -> sent.add(callers.submit(() -> load(wallet))));
            try {
                strike();
            } catch (AssertionError | RuntimeException e) {
                throw cluster.failure(e);
            } finally {
                loading = false;
            }
            for (int i = 0; i < WALLETS.size(); i++) {
                checkWallet(WALLETS.get(i), sent.get(i).get(), sink);
            }
            Await.until(
                    "all transfers arrive",
                    TIMEOUT,
                    () -> read("pool").field("balance").equals(Integer.toString(rounds.get())));
            assertEquals(
                    rounds.get(), Set.of(read("pool").field("refs").split(",")).size());
            Await.until(
                    "the deposit after the poison",
                    TIMEOUT,
                    () -> read("p").field("refs").equals("first,later"));
            String dead = read("p/dead-letters").body();
            assertTrue(dead.contains("\"ref\":\"poison\",\"deliveries\":10"), dead);
        }
    }

    private void checkAnswers() {
        assertEquals("5", post("p/deposits", deposit("first"), "k").field("balance"));
        assertEquals(409, post("p/deposits", deposit("other"), "k").code());
        assertEquals(400, post("p/deposits", "{\"cents\":-1,\"ref\":\"x\"}", "").code());
        assertEquals(400, post("p/deposits?delayMs=soon", deposit("x"), "").code());
        assertEquals(
                422,
                post("p/transfers", "{\"to\":\"q\",\"cents\":6,\"ref\":\"t\"}", "t")
                        .code());
        assertEquals(
                202, post("p/deposits?wait=false", deposit("poison"), "poison").code());
        assertEquals(
                202, post("p/deposits?wait=false", deposit("later"), "later").code());
    }

    private void strike() {
        progress();
        NodeProcess killed = owner();
        killed.kill();
        progress();
        killed.start();
        cluster.awaitReady();

        NodeProcess paused = owner();
        paused.pause();
        progress();
        paused.resume();
        cluster.awaitReady();

        NodeProcess cut = owner();
        cluster.links()
                .between(
                        List.of(cut.id()),
                        cluster.others(cut).stream().map(NodeProcess::id).toList())
                .forEach(Link::hold);
        progress();
        cluster.links().pass();
        cluster.awaitReady();

        cluster.nodes().forEach(NodeProcess::kill);
        cluster.nodes().forEach(NodeProcess::start);
        cluster.awaitReady();
        progress();
    }

    private NodeProcess owner() {
        return cluster.node(read("pool").field("node"));
    }

    /** Waits until the callers have gone on, and the target of their transfers answers. */
    private void progress() {
        int before = rounds.get();
        Await.until("the callers go on", TIMEOUT, () -> {
            for (Future<List<String>> caller : sent) {
                if (caller.state() == Future.State.FAILED) {
                    throw new AssertionError("a caller has failed: " + caller.exceptionNow(), caller.exceptionNow());
                }
            }
            assertFalse(sent.stream().allMatch(Future::isDone), "the callers have used up their rounds");
            return rounds.get() >= before + 2 * WALLETS.size();
        });
        read("pool");
    }

    private static String deposit(String ref) {
        return "{\"cents\":5,\"ref\":\"" + ref + "\"}";
    }

    /** Returns the references of the deposits that are not delayed, in order. */
    private List<String> load(String wallet) {
        List<String> refs = new ArrayList<>();
        for (int round = 0; loading && round < 200; round++) {
            String name = wallet + round;
            assertEquals(
                    202,
                    post(wallet + "/deposits?wait=false", deposit(name + "-told"), name + "-told")
                            .code());
            assertEquals(200, post(wallet + "/deposits", deposit(name), name).code());
            refs.addAll(List.of(name + "-told", name));
            notBefore.put(name + "-late", System.currentTimeMillis() + DELAY);
            assertEquals(
                    202,
                    post(wallet + "/deposits?delayMs=" + DELAY, deposit(name + "-late"), name + "-late")
                            .code());
            assertEquals(
                    200,
                    post(
                                    wallet + "/transfers",
                                    "{\"to\":\"pool\",\"cents\":1,\"ref\":\"" + name + "\"}",
                                    name + "-moved")
                            .code());
            rounds.incrementAndGet();
            // The load is paced by the delayed deposits, so that no wallet passes the 1,000 references that it keeps.
            if (round % 4 == 3) {
                Await.until(
                        "a delayed deposit",
                        TIMEOUT,
                        () -> read(wallet).field("refs").contains(name + "-late"));
            }
        }
        return refs;
    }

    private void checkWallet(String wallet, List<String> prompt, TestSink sink) {
        int made = prompt.size() / 2;
        Await.until(
                "all deposits of " + wallet,
                TIMEOUT,
                () -> Integer.parseInt(read(wallet).field("count")) >= 3 * made);
        Answer state = read(wallet);
        List<String> refs = List.of(state.field("refs").split(","));
        assertEquals(List.of(3 * made, 3 * made), List.of(refs.size(), new HashSet<>(refs).size()));
        assertEquals(prompt, refs.stream().filter(ref -> !ref.endsWith("-late")).toList());
        assertEquals(Integer.toString(14 * made), state.field("balance"));
        List<TestSink.Arrival> effects = sink.of(wallet);
        assertEquals(
                Set.copyOf(refs),
                effects.stream()
                        .filter(effect -> effect.status() == 200)
                        .map(TestSink.Arrival::key)
                        .collect(Collectors.toSet()));
        effects.forEach(
                effect -> assertTrue(effect.millis() >= notBefore.getOrDefault(effect.key(), 0L), effect::toString));
    }

    private Answer post(String path, String body, String key) {
        return untilAnswered(client -> client.post("/wallets/" + path, "application/json", body, key));
    }

    private Answer read(String path) {
        return untilAnswered(client -> client.get("/wallets/" + path));
    }

    /** The first attempt is short, to provoke repetitions. Later ones grow, because a busy machine answers slowly. */
    private Answer untilAnswered(Function<NodeClient, Answer> request) {
        AtomicReference<Answer> answer = new AtomicReference<>();
        AtomicLong millis = new AtomicLong(FIRST_REQUEST_MILLIS);
        Await.until("an answer", TIMEOUT, () -> {
            NodeProcess node = cluster.nodes().get(ThreadLocalRandom.current().nextInt(3));
            long limit = millis.getAndUpdate(last -> Math.min(last * 3 / 2, LONGEST_REQUEST_MILLIS));
            answer.set(request.apply(node.http().within(Duration.ofMillis(limit))));
            return !Set.of(Answer.NOT_SENT, Answer.LOST, 503, 504)
                    .contains(answer.get().code());
        });
        return answer.get();
    }
}
