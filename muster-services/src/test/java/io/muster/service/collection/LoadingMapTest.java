package io.muster.service.collection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.CallInterruptedException;
import io.muster.Consistency;
import io.muster.OverloadedException;
import io.muster.service.ClientFixture;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class LoadingMapTest extends ClientFixture {
    private final List<String> loads = new ArrayList<>();

    private ReplicatedMap<String, String> map(String node) {
        return on(node).collections().map("quotes", String.class, String.class);
    }

    /** Returns a loader whose value tells its number. */
    private Function<String, String> slow(String node, int seconds) {
        return key -> {
            loads.add(key);
            String value = key + loads.size();
            try {
                sim.node(node).host().sleep(Duration.ofSeconds(seconds));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException(e);
            }
            return value;
        };
    }

    private CompletableFuture<String> get(String node, String key, int seconds) {
        CompletableFuture<String> call = fork(node, () -> map(node).get(key, slow(node, seconds), MINUTE));
        sim.runFor(MOMENT);
        return call;
    }

    private void run(int seconds) {
        sim.runFor(Duration.ofSeconds(seconds));
    }

    @ParameterizedTest
    @ValueSource(strings = {"n2", CLIENT})
    void theCallersOfANodeShareOneLoadWhoseValueExpires(String node) {
        List<CompletableFuture<String>> calls = IntStream.range(0, 20)
                .mapToObj(i -> fork(node, () -> map(node).get("a", slow(node, 5), MINUTE)))
                .toList();
        run(1);
        CompletableFuture<String> other = get(node, "b", 0);
        assertEquals("b2", other.resultNow());
        CompletableFuture<String> stored = fork(node, () -> map(node).computeIfAbsent("a", slow(node, 5)));
        run(5);
        calls.forEach(call -> assertEquals("a1", call.resultNow()));
        assertEquals("a1", stored.resultNow());
        assertEquals("a1", get("n1", "a", 0).resultNow());
        assertEquals(List.of("a", "b"), loads);
        run(61);
        assertEquals(Map.of(), Map.copyOf(map("n3")));
    }

    @Test
    void aLoadStoresNothingAfterARemovalOnAnyNode() {
        List<Consumer<String>> removals = List.of(
                key -> map("n3").remove(key),
                key -> map(CLIENT).keySet().remove(key),
                key -> map("n3").keySet().removeAll(List.of(key)),
                key -> map("n3").keySet().retainAll(List.of()),
                key -> map(CLIENT).keySet().removeIf(key::equals),
                key -> map("n3").entrySet().removeIf(entry -> entry.getKey().equals(key)),
                key -> map("n3").values().removeIf("other"::equals),
                key -> map(CLIENT).values().removeIf("other"::equals),
                key -> map("n3").compute(key, (same, value) -> null),
                key -> map("n3").clear(),
                key -> on("n3").collections().delete("quotes"));
        for (Consumer<String> removal : removals) {
            loads.clear();
            CompletableFuture<String> before = get("n1", "a", 2);
            removal.accept("a");
            run(3);
            assertEquals("a1", before.resultNow());
            assertNull(map("n2").get("a"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2", CLIENT})
    void aCallerAfterARemovalDoesNotShareTheEarlierLoad(String node) {
        CompletableFuture<String> before = get(node, "a", 2);
        map("n3").remove("a");
        CompletableFuture<String> after =
                fork(node, () -> map(node).at(Consistency.LOCAL).get("a", slow(node, 4), MINUTE));
        run(3);
        CompletableFuture<String> later = get(node, "a", 1);
        run(2);
        assertEquals(List.of("a1", "a2", "a2"), List.of(before.resultNow(), after.resultNow(), later.resultNow()));
        assertEquals("a2", map("n3").get("a"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"n2", CLIENT})
    void aRemovalByValueRepeatsComputeIfAbsentOnlyForItsKeys(String node) {
        ReplicatedMap<String, String> bounded = map(node).bounded(10);
        CompletableFuture<String> spared = fork(node, () -> bounded.computeIfAbsent("a", slow(node, 5)));
        run(1);
        CompletableFuture<String> removed = fork(node, () -> map(node).computeIfAbsent("b", slow(node, 5)));
        run(1);
        map("n3").put("b", "stale");
        map(node).values().removeIf("stale"::equals);
        CompletableFuture<String> later = fork(node, () -> map(node).computeIfAbsent("a", slow(node, 5)));
        run(10);
        assertEquals(List.of("a1", "a1", "b3"), List.of(spared.resultNow(), later.resultNow(), removed.resultNow()));
        assertEquals(List.of("a", "b", "b"), loads);
    }

    @Test
    void expiryEvictionAndOtherKeysInvalidateNothing() {
        CompletableFuture<String> call = fork("n1", () -> map("n1").bounded(1).get("a", slow("n1", 5), MINUTE));
        run(1);
        map("n2").put("a", "expires", SECOND);
        run(2);
        map("n2").put("a", "is evicted");
        map("n2").bounded(1).put("b", "stays");
        map("n2").remove("c");
        on("n2").collections().delete("other");
        run(3);
        assertEquals("a1", call.resultNow());
        assertEquals(Map.of("a", "a1"), Map.copyOf(map("n3")));
    }

    @Test
    void aPutDuringALoadWins() {
        CompletableFuture<String> call = get("n1", "a", 2);
        map("n2").put("a", "newer");
        run(3);
        assertEquals("newer", call.resultNow());
        assertEquals("newer", map("n3").get("a"));
    }

    @Test
    void computeIfAbsentLoadsAgainAfterARemoval() {
        CompletableFuture<String> call = fork("n1", () -> map("n1").computeIfAbsent("a", slow("n1", 2)));
        run(1);
        map("n2").remove("a");
        run(4);
        assertEquals("a2", call.resultNow());
        assertEquals("a2", map("n3").get("a"));

        assertCode(
                "MUSTER-0832",
                () -> map("n1").computeIfAbsent("b", key -> {
                    map("n2").remove(key);
                    return "outdated";
                }));
        assertNull(map("n3").get("b"));
    }

    @Test
    void aFailedOrEmptyLoadStoresNothing() {
        Function<String, String> failing = slow("n1", 2).andThen(value -> {
            throw new IllegalArgumentException("partner down");
        });
        CompletableFuture<String> first = fork("n1", () -> map("n1").get("a", failing, MINUTE));
        run(1);
        CompletableFuture<String> second = get("n1", "a", 0);
        run(2);
        assertEquals("partner down", first.exceptionNow().getMessage());
        assertEquals("partner down", second.exceptionNow().getMessage());
        assertNull(map("n1").get("a", key -> null, MINUTE));
        assertTrue(map("n2").isEmpty());
        assertEquals("a2", get("n1", "a", 0).resultNow());
    }

    @Test
    void onlyGetReturnsAValueWhoseStoreIsRefused() {
        String huge = "x".repeat(2 << 20);
        assertEquals(huge, map("n1").get("huge", key -> huge, MINUTE));
        assertEquals(
                1,
                warnings.stream().filter(line -> line.startsWith("MUSTER-0819")).count());

        String large = "x".repeat(200_000);
        IntStream.range(0, 20).forEach(i -> map("n1").put("filler" + i, large));
        assertEquals(20, map("n1").size());
        assertEquals(large, map("n1").get("a", key -> large, MINUTE));
        assertThrows(OverloadedException.class, () -> map("n1").computeIfAbsent("a", key -> large));
        assertEquals(20, map("n2").size());
    }

    @Test
    void aLoadThatHangsHoldsOthersUpForAMinute() {
        var _ = get("n1", "a", 600);
        CompletableFuture<String> second = get("n1", "a", 1);
        run(59);
        assertFalse(second.isDone());
        run(3);
        assertEquals("a2", second.resultNow());
    }

    @Test
    void anInterruptFailsOnlyItsOwnCaller() {
        List<AtomicReference<Thread>> threads = List.of(new AtomicReference<>(), new AtomicReference<>());
        List<CompletableFuture<String>> interrupted = new ArrayList<>();
        for (AtomicReference<Thread> thread : threads) {
            interrupted.add(fork("n1", () -> {
                thread.set(Thread.currentThread());
                return map("n1").get("a", slow("n1", 30), MINUTE);
            }));
            run(1);
        }
        CompletableFuture<String> third = get("n1", "a", 0);
        for (AtomicReference<Thread> thread : threads.reversed()) {
            thread.get().interrupt();
            run(1);
        }
        assertInstanceOf(IllegalStateException.class, interrupted.getFirst().exceptionNow());
        assertInstanceOf(CallInterruptedException.class, interrupted.getLast().exceptionNow());
        assertEquals("a2", third.resultNow());
    }

    @Test
    void aWaiterTakesOverFromALoaderThatHasWrappedItsInterrupt() {
        CompletableFuture<String> first = fork(
                "n1",
                () -> map("n1")
                        .get(
                                "a",
                                key -> {
                                    var _ = slow("n1", 2).apply(key);
                                    throw new IllegalStateException(new InterruptedException());
                                },
                                MINUTE));
        run(1);
        CompletableFuture<String> second = get("n1", "a", 0);
        run(2);
        assertInstanceOf(IllegalStateException.class, first.exceptionNow());
        assertEquals("a2", second.resultNow());
    }

    @Test
    void aLoaderMayAskForItsOwnKey() {
        CompletableFuture<String> call =
                fork("n1", () -> map("n1").get("a", key -> map("n1").get(key, same -> "inner", MINUTE), MINUTE));
        run(1);
        assertEquals("inner", call.resultNow());
    }

    @ParameterizedTest
    @ValueSource(strings = {"n2", CLIENT})
    void aCountExpiresAfterItsFirstIncrement(String node) {
        ReplicatedMap<String, Long> counts = on(node).collections().map("failures", String.class, Long.class);
        assertEquals(1, counts.increment("ann", 1, MINUTE));
        assertEquals(1, counts.merge("bob", 1L, Long::sum, MINUTE));
        run(40);
        assertEquals(3, counts.increment("ann", 2, MINUTE));
        assertEquals(3, counts.merge("bob", 2L, Long::sum, MINUTE));
        assertEquals(Map.of("ann", 3L, "bob", 3L), Map.copyOf(counts));
        run(21);
        assertEquals(Map.of(), Map.copyOf(counts));
        assertEquals(1, counts.increment("ann", 1, MINUTE));

        counts.put("ann", Long.MAX_VALUE);
        run(61);
        assertThrows(ArithmeticException.class, () -> counts.increment("ann", 1, MINUTE));
        assertEquals(Long.MAX_VALUE, counts.get("ann"));
        assertEquals(-1, counts.bounded(1).increment("bob", -1, MINUTE));
        assertEquals(Map.of("bob", -1L), Map.copyOf(counts));
    }

    @Test
    void wrongCallsAreRefused() {
        assertThrows(UnsupportedOperationException.class, () -> map("n1").increment("a", 1, MINUTE));
        assertThrows(IllegalArgumentException.class, () -> map("n1").get("a", slow("n1", 0), Duration.ZERO));
        assertThrows(
                UnsupportedOperationException.class, () -> map("n1").readOnly().get("a", slow("n1", 0), MINUTE));
        assertEquals(List.of(), loads);
    }
}
