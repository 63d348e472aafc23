package io.muster.service.entity;

import static io.muster.service.entity.Accounts.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.CommandRejectedException;
import io.muster.IdempotencyConflictException;
import io.muster.MusterException;
import io.muster.OverloadedException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class EntitiesTest {
    private static String code(org.junit.jupiter.api.function.Executable call) {
        return assertThrows(MusterException.class, call).code();
    }

    @Test
    void aKeyCountsOnceOnAllNodesAndADeclaredExceptionIsAReply() throws IOException {
        try (Accounts accounts = new Accounts(1)) {
            for (String node : accounts.sim.ids()) {
                assertEquals(1, accounts.on(node).ref("a").key("k").client().add("x"));
            }
            assertThrows(
                    IdempotencyConflictException.class,
                    () -> accounts.on("n1").ref("a").key("k").client().add("y"));
            assertEquals(1, accounts.on("n1").ref("b").key("k").client().add("y"));
            assertEquals(
                    List.of(2, 3),
                    List.of(accounts.get("a").add("x"), accounts.get("a").add("x")));
            assertEquals(
                    "refused",
                    assertThrows(IOException.class, () -> accounts.get("a").add("declared"))
                            .getMessage());
            assertEquals(List.of("x", "x", "x"), accounts.get("a").items());
            assertEquals(5, accounts.runs.size());

            accounts.get("a").add("x");
            accounts.sim.jump(Duration.ofHours(23));
            accounts.sim.runFor(SECOND.multipliedBy(4));
            assertEquals(1, accounts.on("n2").ref("a").key("k").client().add("x"));
        }
    }

    @Test
    void refusesMisuseByName() {
        try (Accounts accounts = new Accounts(2)) {
            Accounts.Account a = accounts.get("a");
            assertEquals("MUSTER-0857", code(a::secret));
            assertEquals("42", a.hop(List.of("secret")));
            assertTrue(assertThrows(MusterException.class, () -> a.hop(List.of("b", "a")))
                    .getMessage()
                    .contains("account 'a' -> account 'b' -> account 'a'"));
            assertEquals(
                    "MUSTER-0857",
                    code(() -> accounts.on("n1").ref("a").after(SECOND).tell(Accounts.Account::items)));
            assertEquals("MUSTER-0856", code(() -> accounts.on("n1").ref("a").as(Accounts.Counting.class)));
            assertThrows(IllegalStateException.class, a::saveAnyway);
            assertThrows(CommandRejectedException.class, () -> a.add("x".repeat(300_000)));
            assertThrows(IllegalArgumentException.class, () -> accounts.on("n1").ref(" "));
            assertThrows(
                    IllegalArgumentException.class,
                    () -> accounts.on("n1").ref("a").tell(account -> {}));
            assertFalse(accounts.on("n1").cancel("default.99:1"));
            assertEquals(List.of(), accounts.runs);
        }
    }

    @Test
    void aFailingCallBacksOffBecomesADeadLetterAndCanBeRequeued() {
        try (Accounts accounts = new Accounts(3, (services, type) -> {}, "muster.shards", "1")) {
            accounts.hook = (run, host) -> Objects.checkIndex(run.item().equals("bad") ? 1 : 0, 1);
            EntityRef<Accounts.Account> a = accounts.on("n1").ref("a");
            var waiting = accounts.cluster.fork(
                    "n1", () -> a.timeout(Duration.ofMinutes(1)).client().add("bad"));
            accounts.sim.runFor(SECOND);
            a.tell(account -> account.add("later"));
            assertEquals(List.of(), a.client().items());
            accounts.sim.runFor(SECOND.multipliedBy(40));

            assertInstanceOf(DeadLetterException.class, waiting.exceptionNow());
            assertEquals(
                    List.of(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 1),
                    accounts.runs.stream().map(Accounts.Run::delivery).toList());
            for (int i = 0; i < 9; i++) {
                long gap = accounts.runs
                        .get(i + 1)
                        .at()
                        .minus(accounts.runs.get(i).at())
                        .toMillis();
                assertTrue(
                        gap >= (long) Math.min(10_000, 500 * Math.pow(1.5, i)) - 1,
                        gap + " ms before delivery " + (i + 2));
            }
            StoredMessage dead = accounts.on("n2").deadLetters("a").getFirst();
            assertEquals(
                    List.of(10, List.of("bad")),
                    List.of(dead.deliveries(), accounts.on("n2").arguments(dead)));
            assertEquals(List.of(dead), accounts.messages(StoredMessage.State.DEAD));
            assertEquals(1, accounts.metric("muster_entity_calls_total{type=\"account\",outcome=\"dead\"}"));

            accounts.hook = (run, host) -> {};
            assertTrue(accounts.cluster.on("n3").entities().requeue(dead.messageId()));
            accounts.sim.runFor(SECOND);
            assertEquals(List.of("later", "bad"), a.client().items());
            assertFalse(accounts.cluster.on("n3").entities().drop(dead.messageId()));
        }
    }

    @Test
    void aDelayedCallSurvivesTheCrashOfAllNodesUnlessItIsCancelled() {
        try (Accounts accounts = new Accounts(4)) {
            Duration sent = accounts.sim.now();
            EntityRef<Accounts.Account> later = accounts.on("n1").ref("a").after(SECOND.multipliedBy(8));
            later.tell(account -> account.add("kept"));
            assertTrue(accounts.on("n2").cancel(later.tell(account -> account.add("cancelled"))));
            accounts.sim.ids().forEach(accounts.sim::crash);
            accounts.sim.ids().forEach(accounts.sim::restart);
            accounts.sim.runFor(SECOND.multipliedBy(9));
            assertEquals(List.of("kept"), accounts.get("a").items());
            assertEquals(8, accounts.runs.getFirst().at().minus(sent).toSeconds());
        }
    }

    @Test
    void aFullMailboxRefusesOnlyBestEffortCallsAndIdleInstancesGo() throws IOException {
        try (Accounts accounts =
                new Accounts(5, (services, type) -> type.mailbox(2).maxIdle(SECOND))) {
            Duration start = accounts.sim.now();
            EntityRef<Accounts.Account> a = accounts.on("n1").ref("a");
            a.tell(account -> account.nap(1));
            a.tell(account -> account.nap(1));
            assertThrows(MailboxFullException.class, () -> a.client().items());
            assertEquals(1, accounts.get("a").add("x"));
            accounts.get("a").items();
            assertEquals(2, accounts.sim.now().minus(start).toSeconds());

            accounts.pinned.add("b");
            accounts.get("b").items();
            accounts.sim.runFor(SECOND.multipliedBy(3));
            assertEquals(1, accounts.metric("muster_entities_active"));
            assertEquals(List.of("x"), accounts.get("a").items());
        }
    }

    @Test
    void concurrencyBoundsTheCallsThatRunAtOnce() {
        try (Accounts accounts = new Accounts(6, (services, type) -> type.concurrency(2))) {
            Duration start = accounts.sim.now();
            IntStream.range(0, 4).forEach(i -> accounts.on("n1").ref("a").tell(account -> account.nap(1)));
            accounts.get("a").items();
            assertEquals(2, accounts.sim.now().minus(start).toSeconds());
        }
    }

    @Test
    void aStreamOfAnRpcGroupIsPulledInPagesAndFailsAtAMove() {
        AtomicReference<Accounts> made = new AtomicReference<>();
        try (Accounts accounts = new Accounts(
                7, (services, type) -> type.group(self -> made.get().counting(), Accounts.Counting.class))) {
            made.set(accounts);
            String owner = accounts.owner("a");
            Accounts.Counting counting = accounts.on(accounts.cluster.other(owner))
                    .ref("a")
                    .as(Accounts.Counting.class)
                    .client();
            Iterator<Integer> slow = counting.upTo(10_000).iterator();
            assertEquals(List.of(0, 256), List.of(slow.next(), accounts.produced.get()));
            assertEquals(
                    IntStream.range(0, 10_000).boxed().toList(),
                    counting.upTo(10_000).toList());
            accounts.sim.stop(owner);
            assertEquals("MUSTER-0859", code(() -> slow.forEachRemaining(number -> {})));
            assertEquals("MUSTER-0859", code(slow::hasNext));
        }
    }

    @Test
    void aFullShardRefusesNewCallsLosesNoneAndEmptiesAgain() {
        try (Accounts accounts = new Accounts(8, (services, type) -> {}, "muster.shard.max-bytes", "64KiB")) {
            EntityRef<Accounts.Account> later = accounts.on("n1").ref("a").after(SECOND);
            List<String> accepted = new ArrayList<>();
            assertThrows(
                    OverloadedException.class,
                    () -> IntStream.range(0, 200).forEach(i -> {
                        later.tell(account -> account.add("x" + i));
                        accepted.add("x" + i);
                    }));
            accounts.sim.runFor(SECOND.multipliedBy(4));
            assertEquals(accepted, accounts.get("a").items());
            assertTrue(accounts.cluster.on("n1").sharding().status().stream().allMatch(shard -> shard.bytes() < 2000));
        }
    }

    @Test
    void aShardGroupRunsOnlyOnNodesWithItsLabel() throws IOException {
        String[] group = {
            "muster.shard-group.gpu.shards", "1", "muster.shard-group.gpu.label", "gpu", "muster.node.labels", "gpu"
        };
        try (Accounts accounts = new Accounts(9, (services, type) -> type.shardGroup("gpu"), group)) {
            assertTrue(
                    accounts.on("n1").ref("a").tell(account -> account.add("x")).startsWith("gpu.0:"));
            assertEquals(2, accounts.get("a").add("y"));
        }
        try (Accounts accounts = new Accounts(9, (services, type) -> type.shardGroup("gpu"), Arrays.copyOf(group, 4))) {
            assertEquals("MUSTER-0852", code(() -> accounts.get("a").add("x")));
        }
    }
}
