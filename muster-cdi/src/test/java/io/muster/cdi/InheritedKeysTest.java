package io.muster.cdi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.CommandId;
import io.muster.IdempotencyConflictException;
import io.muster.Outcome;
import io.muster.cdi.service.ServiceRuntime;
import io.muster.options.KeyClaim;
import io.muster.options.RequestWrites;
import io.muster.testing.scale.Timeouts;
import io.smallrye.mutiny.Uni;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The key of a block reaches its one write, also in an inner block or in deferred work. */
@Tag("slow")
class InheritedKeysTest {
    private static final CallOptions INNER = CallOptions.within(Duration.ofSeconds(30));
    private static Container container;
    private static Till till;

    @ApplicationScoped
    public static class Till {
        private final Map<String, Integer> paid = new TreeMap<>();

        @Replicated
        public int pay(String order, int cents) {
            return paid.merge(order, cents, Integer::sum);
        }

        @Replicated
        public Uni<Integer> payUni(String order) {
            return Uni.createFrom().item(pay(order, 1));
        }

        @Replicated
        public CompletionStage<Integer> payStage(String order, int cents) {
            return CompletableFuture.completedStage(pay(order, cents));
        }

        public int paid(String order) {
            return paid.getOrDefault(order, 0);
        }

        public Uni<Integer> paidUni(String order) {
            return Uni.createFrom().item(paid(order));
        }

        public CompletionStage<Integer> paidStage(String order) {
            return CompletableFuture.completedStage(paid(order));
        }
    }

    @ApplicationScoped
    public static class Retries {
        @Inject
        Till till;

        public Uni<Integer> warnedDeferred(String order) {
            return Uni.createFrom()
                    .deferred(() -> till.payUni(order))
                    .map(n -> n + 1)
                    .onFailure()
                    .retry()
                    .atMost(3);
        }

        public Uni<Integer> warnedKeyOutside(String order) {
            return CallOptions.key(order)
                    .call(() -> till.paidUni(order)
                            .chain(() -> till.payUni(order))
                            .onFailure()
                            .retry()
                            .atMost(3));
        }

        public Uni<Integer> warnedRecovery(String order) {
            return till.payUni(order).onFailure().recoverWithUni(() -> till.payUni(order));
        }

        public CompletionStage<Integer> warnedStage(String order) {
            return till.payStage(order, 1).exceptionallyCompose(e -> till.payStage(order, 1));
        }

        public Uni<Integer> quietKeyInside(String order) {
            return Uni.createFrom()
                    .deferred(() -> CallOptions.key(order).call(() -> till.payUni(order)))
                    .onFailure()
                    .retry()
                    .atMost(3);
        }

        public Uni<Integer> quietStartedOnce(String order) {
            return till.payUni(order).onFailure().retry().atMost(3);
        }

        public Uni<Integer> quietAfterTheRetry(String order) {
            return till.paidUni(order).onFailure().retry().atMost(3).chain(() -> till.payUni(order));
        }
    }

    @BeforeAll
    static void start() {
        container = Container.of(Till.class);
        till = container.get(Till.class);
    }

    @AfterAll
    static void stop() {
        container.close();
    }

    private static <T> T await(Uni<T> uni) {
        return uni.await().atMost(Timeouts.seconds(30));
    }

    private static CommandId newId(Container of) {
        return of.get(ServiceRuntime.class).services().node().group("default").newCommand();
    }

    private static void assertPaysOnce(String order, Supplier<Integer> request) {
        for (int i = 0; i < 3; i++) {
            assertEquals(1, request.get());
        }
        assertEquals(1, till.paid(order));
    }

    @Test
    void anInnerBlockInheritsTheKey() {
        assertPaysOnce("a", () -> CallOptions.key("a").call(() -> INNER.call(() -> till.pay("a", 1))));
    }

    @Test
    void theOnlyWriteOfABlockGetsItsKeyOrIdItself() {
        CommandId id = newId(container);
        for (CallOptions options : List.of(CallOptions.retry(id), CallOptions.key("l"))) {
            int first = options.call(() -> INNER.call(() -> till.pay("l", 1)));
            assertEquals(first, options.call(() -> till.pay("l", 1)));
        }
        assertEquals(2, till.paid("l"));
        assertThrows(
                IdempotencyConflictException.class,
                () -> CallOptions.key("l").run(() -> INNER.run(() -> till.pay("l", 2))));
    }

    @Test
    void aRequestWithoutAKeyRepeatsOnlyAWriteThatHasChangedNothing() {
        RequestWrites request = new RequestWrites();
        request.takeKeyFrom(() -> null);
        KeyClaim claim = request.claim();
        claim.take("Till.pay");
        assertTrue(claim.giveBack(Outcome.DEFINITE));
        claim.take("Till.pay");
        claim.giveBack(Outcome.UNKNOWN);
        assertThrows(IllegalStateException.class, () -> claim.take("Till.pay"));
    }

    @Test
    void aRetryWithoutADelayKeepsTheKey() {
        assertPaysOnce("again", () -> {
            AtomicBoolean failed = new AtomicBoolean();
            return await(CallOptions.key("again")
                    .call(() -> till.paidUni("again")
                            .chain(() -> failed.getAndSet(true)
                                    ? till.payUni("again")
                                    : Uni.createFrom().<Integer>failure(new IllegalStateException("the first attempt")))
                            .onFailure()
                            .retry()
                            .atMost(1)));
        });
    }

    @Test
    void anotherWriteDoesNotTakeAKeyThatWasGivenBack() {
        CallOptions.key("n").run(() -> {
            CallOptions.Block block = CallOptions.current().orElseThrow();
            block.take("Till.payStage");
            block.giveBack();
            assertThrows(IllegalStateException.class, () -> till.pay("n", 1));
        });
        assertEquals(0, till.paid("n"));
    }

    @Test
    void theKeyFollowsAUniAfterTheWritesOfInnerBlocks() {
        assertPaysOnce(
                "p",
                () -> await(CallOptions.key("p")
                        .call(() -> CallOptions.key("p-fee")
                                .call(() -> till.payUni("p-fee"))
                                .chain(() -> CallOptions.withoutKey()
                                        .call(() -> till.paidUni("p").chain(() -> till.payUni("p-audit"))))
                                .chain(() -> till.payUni("p")))));
        assertEquals(1, till.paid("p-fee"));
        assertEquals(3, till.paid("p-audit"));
    }

    @Test
    void overlappingSubscriptionsWriteOnce() {
        AtomicBoolean first = new AtomicBoolean(true);
        AtomicReference<Uni<Integer>> work = new AtomicReference<>();
        AtomicReference<CompletableFuture<Integer>> second = new AtomicReference<>();
        work.set(CallOptions.key("q")
                .call(() -> Uni.createFrom().deferred(() -> {
                    if (first.getAndSet(false)) {
                        second.set(work.get().subscribeAsCompletionStage());
                    }
                    return till.payUni("q");
                })));
        assertEquals(1, await(work.get()));
        assertEquals(1, await(Uni.createFrom().completionStage(second.get())));
        assertEquals(1, till.paid("q"));
    }

    @Test
    void aBlockNeedNotWrite() {
        CompletableFuture<Integer> partner = new CompletableFuture<>();
        CallOptions keyed = CallOptions.key("r");
        CompletableFuture<Integer> stage = keyed.call(() -> partner);
        CompletableFuture<Integer> uni =
                keyed.call(() -> Uni.createFrom().completionStage(partner)).subscribeAsCompletionStage();
        partner.complete(7);
        assertEquals(7, stage.join());
        assertEquals(7, uni.join());
    }

    @Test
    void aSecondWriteIsRefusedInAnInnerBlockAndInACallback() {
        for (int i = 0; i < 3; i++) {
            CallOptions.key("c").run(() -> {
                assertEquals(1, till.pay("c", 1));
                assertThrows(IllegalStateException.class, () -> INNER.run(() -> till.pay("c-audit", 1)));
            });
            CompletionStage<Integer> chained = CallOptions.key("c2")
                    .call(() -> till.payStage("c2", 1).thenCompose(paid -> till.payStage("c-audit", 1)));
            assertThrows(
                    IllegalStateException.class, () -> await(Uni.createFrom().completionStage(chained)));
        }
        assertEquals(List.of(1, 1, 0), List.of(till.paid("c"), till.paid("c2"), till.paid("c-audit")));
    }

    @Test
    void theKeyFollowsAStageAcrossOtherThreads() {
        assertPaysOnce("s", () -> {
            CompletableFuture<Integer> partner = new CompletableFuture<>();
            CompletionStage<Integer> work = CallOptions.key("s")
                    .call(() -> till.paidStage("s")
                            .thenCompose(paid -> partner)
                            .thenApplyAsync(quote -> quote)
                            .thenComposeAsync(quote -> till.payStage("s", quote), Thread::startVirtualThread));
            partner.complete(1);
            return work.toCompletableFuture().join();
        });
    }

    @Test
    void aBlockThatWaitsForAWriteInAnotherThreadWarnsOnce() {
        try (Warnings warnings = new Warnings()) {
            CallOptions.key("waits").run(() -> till.paid("waits"));
            assertEquals(List.of(), warnings.with("MUSTER-0119"));
            for (int i = 0; i < 2; i++) {
                CallOptions.key("waits")
                        .run(() -> CompletableFuture.supplyAsync(() -> till.pay("waits", 1))
                                .join());
            }
            assertEquals(1, warnings.with("MUSTER-0119 a block has not used").size());
        }
    }

    @Test
    void aWriteInTheCallbackOfAnotherLibraryIsReported() {
        CompletableFuture<Integer> partner = new CompletableFuture<>();
        try (Warnings warnings = new Warnings()) {
            CompletionStage<Integer> stage = CallOptions.key("t").call(() -> partner.thenApply(n -> till.pay("t", 1)));
            partner.complete(0);
            assertEquals(1, await(Uni.createFrom().completionStage(stage)));
            assertEquals(1, warnings.with("MUSTER-0119 a block has not used").size());
        }
    }

    @Test
    void theKeyFollowsASubscription() {
        Uni<Integer> chained =
                CallOptions.key("d").call(() -> Uni.createFrom().voidItem().chain(() -> till.payUni("d")));
        assertPaysOnce("d", () -> await(chained));
    }

    @Test
    void theKeyFollowsARead() {
        assertPaysOnce(
                "e",
                () -> await(CallOptions.key("e").call(() -> till.paidUni("e").chain(() -> till.payUni("e")))));
        assertPaysOnce(
                "f",
                () -> CallOptions.key("f")
                        .call(() -> till.paidStage("f").thenCompose(n -> till.payStage("f", 1)))
                        .toCompletableFuture()
                        .join());
    }

    @Test
    void workThatNeedsNoKeyPasses() {
        CallOptions keyed = CallOptions.key("g");
        assertEquals(7, await(keyed.call(() -> Uni.createFrom().item(7))));
        assertEquals(0, await(keyed.call(() -> till.paidUni("g"))));
        assertEquals(7, keyed.call(() -> CompletableFuture.completedFuture(7)).join());
        assertEquals(
                1,
                keyed.call(() -> till.paidStage("g").thenApply(n -> n + 1))
                        .toCompletableFuture()
                        .join());
        assertEquals(
                1,
                keyed.call(() -> CallOptions.key("g2").call(() -> till.payStage("g", 1)))
                        .toCompletableFuture()
                        .join());
        assertThrows(
                SecurityException.class,
                () -> await(keyed.call(() -> Uni.createFrom().failure(new SecurityException()))));
    }

    @Test
    void aStepAfterTheBlockDoesNotTakeItsKey() {
        for (int i = 1; i <= 3; i++) {
            assertEquals(
                    i, await(CallOptions.key("h").call(() -> till.paidUni("h")).chain(() -> till.payUni("h"))));
        }
    }

    @Test
    void aCallbackAfterTheBlockIsOutsideItEvenIfTheBlockCompletesItsStage() {
        for (boolean ownClass : List.of(false, true)) {
            for (int i = 1; i <= 2; i++) {
                String order = "i" + ownClass;
                CompletableFuture<Integer> gate = new CompletableFuture<>();
                CompletableFuture<Integer> promise =
                        ownClass ? new CompletableFuture<>() {} : new CompletableFuture<>();
                CompletableFuture<Integer> after = CallOptions.key(order)
                        .call(() -> {
                            till.paidStage(order).thenCompose(n -> gate).thenAccept(promise::complete);
                            return promise;
                        })
                        .thenApply(n -> till.pay(order, 1));
                gate.complete(0);
                assertEquals(i, after.join());
            }
        }
    }

    @Test
    void theKeyAloneDecidesOnlyIfTheCallerSaysSo() {
        CallOptions keyed = CallOptions.key("j");
        assertEquals(20, keyed.call(() -> till.pay("j", 20)));
        String conflict = assertThrows(IdempotencyConflictException.class, () -> keyed.call(() -> till.pay("j", 25)))
                .getMessage();
        assertTrue(conflict.contains("may have been applied"), conflict);
        assertFalse(conflict.contains("new key"), conflict);
        CompletableFuture<Integer> stage =
                keyed.call(() -> till.payStage("j", 25)).toCompletableFuture();
        assertInstanceOf(
                IdempotencyConflictException.class,
                assertThrows(CompletionException.class, stage::join).getCause());

        CallOptions alone = keyed.ignoringArguments().timeout(Duration.ofSeconds(30));
        assertEquals(20, alone.call(() -> till.pay("j", 25)));
        assertEquals(20, alone.call(() -> INNER.call(() -> till.pay("j", 30))));
        assertEquals(
                20,
                alone.call(() -> till.payStage("j", 25)).toCompletableFuture().join());
        assertEquals(20, till.paid("j"));
    }

    @Test
    void theKeyAloneDecidesForABulkOfTheSameSize() {
        CallOptions alone = CallOptions.key("k").ignoringArguments();
        assertEquals(
                List.of(1),
                alone.call(new Bulk().add(() -> till.pay("k", 1))::commit).values());
        Bulk changed = new Bulk().add(() -> till.pay("k", 2));
        assertEquals(List.of(1), alone.call(changed::commit).values());
        assertEquals(
                List.of(1),
                alone.call(changed::commitAsync).toCompletableFuture().join().values());
        assertThrows(IdempotencyConflictException.class, () -> alone.call(changed.add(() -> till.pay("k", 3))::commit));
    }

    @Test
    void reactiveRetriesOfAWriteAreReported() {
        try (Warnings warnings = new Warnings()) {
            Container.with(Map.of("muster.checks.determinism", "warn"), Till.class, Retries.class)
                    .close();
            assertEquals(
                    List.of("warnedDeferred", "warnedKeyOutside", "warnedRecovery", "warnedStage"),
                    warnings.with("MUSTER-1143").stream()
                            .map(text -> text.replaceAll("(?s).*?Retries\\.(\\w+).*", "$1"))
                            .sorted()
                            .toList());
        }
    }
}
