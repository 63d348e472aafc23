package io.muster.cdi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.CommandId;
import io.muster.IdempotencyConflictException;
import io.muster.cdi.service.ServiceRuntime;
import io.muster.testing.process.Await;
import io.muster.testing.scale.Timeouts;
import io.smallrye.mutiny.Multi;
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
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The key of a block reaches the write in an inner block or in deferred work, or else the call fails. */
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

    /** A reactive type that is no {@code Future}, and tells by a method of its own that it has ended. */
    public static final class Ended implements Flow.Publisher<Integer> {
        public boolean isComplete() {
            return true;
        }

        @Override
        public void subscribe(Flow.Subscriber<? super Integer> subscriber) {
            subscriber.onComplete();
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
            return CallOptions.key(order).call(() -> till.paidUni(order)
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
        try (Container strict = Container.with(Map.of("muster.idempotency.second-write", "error"), Till.class)) {
            Till bean = strict.get(Till.class);
            CommandId id = newId(strict);
            for (CallOptions options : List.of(CallOptions.retry(id), CallOptions.key("a"))) {
                int first = options.call(() -> INNER.call(() -> bean.pay("a", 1)));
                assertEquals(first, options.call(() -> bean.pay("a", 1)));
            }
            assertEquals(2, bean.paid("a"));
            assertThrows(IdempotencyConflictException.class, () -> CallOptions.key("a")
                    .run(() -> INNER.run(() -> bean.pay("a", 2))));
        }
    }

    @Test
    void theOwnWriteKeepsItsKeyWhicheverInnerWritesRun() {
        for (int first = 0; first < 2; first++) {
            String order = "l" + first;
            AtomicBoolean audits = new AtomicBoolean(first == 0);
            assertPaysOnce(order, () -> CallOptions.key(order).call(() -> {
                if (audits.getAndSet(!audits.get())) {
                    INNER.run(() -> till.pay("l-audit", 1));
                }
                return till.pay(order, 1);
            }));
        }
    }

    @Test
    void anInnerWriteWithOtherArgumentsRunsWithoutTheKey() {
        for (int i = 1; i <= 3; i++) {
            int cents = i;
            assertEquals(1, CallOptions.key("m").call(() -> {
                INNER.run(() -> {
                    till.pay("m-audit", cents);
                    till.payStage("m-audit", cents).toCompletableFuture().join();
                    new Bulk().add(() -> till.pay("m-audit", cents)).commit();
                });
                return till.pay("m", 1);
            }));
        }
        assertEquals(18, till.paid("m-audit"));
    }

    @Test
    void anotherInnerWriteDoesNotTakeAKeyThatWasGivenBack() {
        CallOptions keyed = CallOptions.key("n");
        keyed.run(() -> {
            CallOptions.Block block = CallOptions.current().orElseThrow();
            block.take("Till.payStage");
            block.giveBack();
            INNER.run(() -> till.pay("n-audit", 1));
        });
        assertPaysOnce("n", () -> keyed.call(() -> till.pay("n", 1)));
    }

    @Test
    void anInnerWriteDoesNotTakeTheIdOfARetry() {
        CallOptions retry = CallOptions.retry(newId(container));
        assertEquals(1, retry.call(() -> {
            INNER.run(() -> till.pay("o-audit", 5));
            return till.pay("o", 1);
        }));
        assertEquals(1, retry.call(() -> till.pay("o", 1)));
    }

    @Test
    void theKeyFollowsAUniAfterTheWritesOfInnerBlocks() {
        assertPaysOnce(
                "p",
                () -> await(CallOptions.key("p").call(() -> {
                    CallOptions.key("p-fee").run(() -> till.pay("p-fee", 1));
                    INNER.run(() -> till.pay("p-audit", 1));
                    return Uni.createFrom().voidItem().chain(() -> till.payUni("p"));
                })));
    }

    @Test
    void overlappingSubscriptionsWriteOnce() {
        AtomicBoolean first = new AtomicBoolean(true);
        AtomicReference<Uni<Integer>> work = new AtomicReference<>();
        AtomicReference<CompletableFuture<Integer>> second = new AtomicReference<>();
        work.set(CallOptions.key("q").call(() -> Uni.createFrom().deferred(() -> {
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
    void aRefusalLeavesTheCallersFutureAlone() {
        CompletableFuture<Integer> shared = new CompletableFuture<>();
        CallOptions keyed = CallOptions.key("r");
        String message = assertThrows(IllegalStateException.class, () -> keyed.call(() -> shared))
                .getMessage();
        assertTrue(message.contains("may still run"), message);
        CallOptions.Call<CompletableFuture<Integer>, RuntimeException> reads = () -> {
            CompletionStage<Integer> unused = till.paidStage("r");
            return shared;
        };
        IllegalStateException afterRead = assertThrows(
                IllegalStateException.class, () -> await(Uni.createFrom().completionStage(keyed.call(reads))));
        assertTrue(afterRead.getMessage().contains("may still run"), afterRead::toString);
        assertFalse(shared.isDone());
        assertTrue(keyed.call(Ended::new).isComplete());
    }

    @Test
    void aWriteAfterAnInnerOneStaysProtected() {
        assertPaysOnce("b", () -> CallOptions.key("b").call(() -> {
            INNER.run(() -> till.pay("b-fee", 1));
            return till.pay("b", 1);
        }));
        assertEquals(1, till.paid("b-fee"));
    }

    @Test
    void aSecondWriteInAnInnerBlockRunsWithAWarningUnlessItIsRefused() {
        try (Warnings warnings = new Warnings();
                Container lenient = Container.of(Till.class)) {
            Till bean = lenient.get(Till.class);
            for (int i = 0; i < 3; i++) {
                assertEquals(1, payAndAudit(bean));
            }
            assertEquals(1, bean.paid("c"));
            assertEquals(3, bean.paid("c-audit"));
            assertEquals(1, warnings.with("MUSTER-0119 Till.pay").size());
        }
        try (Container strict = Container.with(Map.of("muster.idempotency.second-write", "error"), Till.class)) {
            assertThrows(IllegalStateException.class, () -> payAndAudit(strict.get(Till.class)));
            assertEquals(0, strict.get(Till.class).paid("c-audit"));
        }
    }

    private static int payAndAudit(Till bean) {
        return CallOptions.key("c").call(() -> {
            int paid = bean.pay("c", 1);
            INNER.run(() -> bean.pay("c-audit", 1));
            return paid;
        });
    }

    @Test
    void aBlockThatWaitsForAWriteInAnotherThreadWarnsOnce() {
        try (Warnings warnings = new Warnings()) {
            CallOptions.key("waits").run(() -> till.paid("waits"));
            assertEquals(List.of(), warnings.with("MUSTER-0119"));
            for (int i = 0; i < 2; i++) {
                CallOptions.key("waits").run(() -> CompletableFuture.supplyAsync(() -> till.pay("waits", 1))
                        .join());
            }
            assertEquals(1, warnings.with("MUSTER-0119 a block has not used").size());
        }
    }

    @Test
    void aWriteThatFollowsAnInnerBlockWithoutTheKeyIsReported() {
        CompletableFuture<Integer> gate = new CompletableFuture<>();
        CallOptions inner = CallOptions.key("s-fee");
        Supplier<CompletionStage<Integer>> fee =
                () -> inner.call(() -> till.payStage("s-fee", 1).thenCompose(n -> gate));
        try (Warnings warnings = new Warnings()) {
            CompletionStage<Integer> stage =
                    CallOptions.key("s").call(() -> fee.get().thenCompose(n -> till.payStage("s", 1)));
            gate.complete(0);
            assertEquals(1, await(Uni.createFrom().completionStage(stage)));
            Await.until(
                    "the warning",
                    Timeouts.seconds(10),
                    () -> warnings.with("MUSTER-0119 a block has not used").size() == 1);

            Uni<Integer> uni = CallOptions.key("t").call(() -> CallOptions.key("t-fee")
                    .call(() -> till.payUni("t-fee"))
                    .chain(() -> till.payUni("t")));
            assertEquals(1, await(uni));
            assertEquals(2, warnings.with("MUSTER-0119 a block has not used").size());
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
        assertPaysOnce("f", () -> CallOptions.key("f")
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
    void workOnAnotherThreadIsRefusedBeforeItWrites() {
        CompletableFuture<Integer> check = new CompletableFuture<>();
        CallOptions keyed = CallOptions.key("i");
        Supplier<Uni<Integer>> pending = () -> Uni.createFrom().completionStage(check::copy);
        List<Supplier<?>> requests = List.of(
                () -> keyed.call(() -> check.thenCompose(n -> till.payStage("i-late", 1))),
                () -> await(keyed.call(() -> pending.get().chain(() -> till.payUni("i")))),
                () -> await(keyed.call(
                        () -> till.paidUni("i").chain(() -> pending.get()).chain(() -> till.payUni("i")))),
                () -> keyed.call(() -> Multi.createFrom().item(1).call(() -> till.payUni("i"))));
        for (Supplier<?> request : requests) {
            String message =
                    assertThrows(IllegalStateException.class, request::get).getMessage();
            assertTrue(message.contains("Put the block around the write itself"), message);
        }
        check.complete(0);
        assertPaysOnce(
                "i",
                () -> await(pending.get()
                        .emitOn(Thread::startVirtualThread)
                        .chain(() -> keyed.call(() -> till.payUni("i")))));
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
        assertEquals(20, alone.call(() -> INNER.call(() -> till.pay("j-inner", 20))));
        assertEquals(20, alone.call(() -> INNER.call(() -> till.pay("j-inner", 25))));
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
