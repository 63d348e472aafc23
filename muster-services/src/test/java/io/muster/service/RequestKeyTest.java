package io.muster.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.AlreadyAppliedException;
import io.muster.IdempotencyConflictException;
import io.muster.MusterException;
import io.muster.OverloadedException;
import io.muster.ServiceException;
import io.muster.internal.NodeInternals;
import io.muster.service.collection.ReplicatedQueue;
import io.muster.service.internal.RequestKey;
import io.muster.service.topic.DurableTopic;
import io.muster.service.topic.Retention;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowHandle;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A call of a service takes effect once under the key of its request. */
@Tag("slow")
class RequestKeyTest extends KeyedFixture {
    private static final Duration DAY = Duration.ofDays(1);

    @Test
    void aJobWithoutAKeyRunsOnceAndOtherArgumentsConflict() throws Exception {
        start(Map.of("muster.queue.mail.concurrency", "5"));
        // The position in a queue differs in each attempt.
        for (StartOptions options : List.of(StartOptions.DEFAULT, StartOptions.DEFAULT.withQueue("mail"))) {
            String key = "job" + options.queue();
            List<String> runs = new ArrayList<>();
            for (String node : List.of("n1", "n2", "n3")) {
                WorkflowHandle<Void> job = keyed(key, () -> job(node).enqueue(null, key, options));
                assertTrue(job.created());
                runs.add(job.key() + job.runId());
                run(2);
            }
            assertEquals(1, runs.stream().distinct().count());
            String conflict = assertThrows(
                            IdempotencyConflictException.class,
                            () -> keyed(key, () -> job("n2").enqueue(null, "other", options)))
                    .getMessage();
            assertTrue(conflict.contains("'" + key + "'"), conflict);
        }
        assertEquals(List.of("job", "jobmail"), effects);
    }

    @Test
    void aJobThatReplacesAnotherRunsOnce() throws Exception {
        start(Map.of("muster.queue.mail.concurrency", "5"));
        StartOptions queued = StartOptions.DEFAULT.withQueue("mail");
        for (String node : List.of("n1", "n2")) {
            keyed("a", () -> job(node).enqueue("x", "replaces", queued.withIfClosed(StartOptions.IfClosed.REPLACE)));
            run(2);
            keyed("b", () -> job(node).reschedule("y", "moves", queued));
            run(2);
        }
        assertEquals(List.of("replaces", "moves"), effects);
    }

    @Test
    void aFullTopicLeavesTheKeyUnusedAndAnswersARepetition() throws Exception {
        start(Map.of());
        DurableTopic<String> topic = topic("n2", "full");
        topic.retain(new Retention(DAY, 4096, Retention.Policy.REFUSE));
        String message = "m".repeat(1500);
        assertEquals(0, keyed("first", () -> topic.publish(message)));
        topic.publish(message);
        for (int i = 0; i < 3; i++) {
            assertThrows(OverloadedException.class, () -> keyed("late", () -> topic.publish(message)));
        }
        assertTrue(holdsTopicKey("first"));
        assertFalse(holdsTopicKey("late"));
        assertEquals(0, keyed("first", () -> topic.publish(message)));

        topic.consume("reader", each -> {});
        run(10);
        for (String node : List.of("n1", "n3")) {
            assertEquals(2, keyed("late", () -> topic(node, "full").publish(message)));
        }
        assertThrows(IdempotencyConflictException.class, () -> keyed("late", () -> topic.publish("other")));
    }

    @Test
    void aPublicationThatTheGroupHasRefusedSucceedsOnceWhenThereIsRoom() throws Exception {
        String message = hoard(4);
        // Both see the last free space, so only the group can refuse the second.
        var first = cluster.fork("n1", () -> keyed("a", () -> topic("n1", "t").publish(message)));
        var second = cluster.fork("n1", () -> keyed("b", () -> topic("n1", "t").publish(message)));
        run(2);
        assertTrue(first.isCompletedExceptionally() != second.isCompletedExceptionally());
        assertTrue(holdsTopicKey("a") && holdsTopicKey("b"));
        cluster.on("n1").topics().delete("hoard");
        for (String node : List.of("n1", "n2", "n3")) {
            assertEquals(
                    1,
                    keyed("a", () -> topic(node, "t").publish(message))
                            + keyed("b", () -> topic(node, "t").publish(message)));
        }
        assertEquals(2, topic("n1", "t").read(0, 10).size());
    }

    @Test
    void aPublicationThatTheLimitHasRefusedSucceedsAfterItIsRaised() throws Exception {
        String message = hoard(5);
        assertThrows(
                OverloadedException.class,
                () -> keyed("k", () -> topic("n1", "t").publish(message)));
        assertFalse(holdsTopicKey("k"));
        cluster.nextStart.put("muster.topics.max-bytes", "2MiB");
        cluster.sim().ids().forEach(cluster.sim()::stop);
        cluster.sim().ids().forEach(cluster.sim()::restart);
        run(8);
        for (String node : List.of("n1", "n2", "n3")) {
            assertEquals(0, keyed("k", () -> topic(node, "t").publish(message)));
        }
    }

    /** Starts topics with room for five messages, publishes some, and returns such a message. */
    private String hoard(int count) {
        start(Map.of("muster.topics.max-bytes", "1MiB"));
        String message = "m".repeat(200_000);
        for (int i = 0; i < count; i++) {
            topic("n1", "hoard").publish(message);
        }
        run(1);
        return message;
    }

    private boolean holdsTopicKey(String key) throws Exception {
        return NodeInternals.of(cluster.on("n1").node()).holdsKey("muster-topics", keyed(key, RequestKey::first));
    }

    @Test
    void aRepeatedSignalDoesNotReachTheRunThatHasReplacedItsOwn() throws Exception {
        start(Map.of());
        var workflows = cluster.on("n1").workflows();
        workflows.start(Desk.class, "w", "open");
        WorkflowHandle<String> desk = workflows.handle(Desk.class, "w");
        Callable<Boolean> signal = () -> {
            desk.signal("ask", "a");
            return true;
        };
        keyed("k", signal);
        assertEquals(2, desk.request("ask", "b", Integer.class, null, DAY));
        desk.terminate("replaced");
        workflows.start(Desk.class, "w", "open", StartOptions.DEFAULT.withIfClosed(StartOptions.IfClosed.REPLACE));
        keyed("k", signal);
        assertEquals(1, desk.request("ask", "b", Integer.class, null, DAY));
        assertThrows(
                IdempotencyConflictException.class,
                () -> keyed("k", () -> {
                    desk.signal("ask", "other");
                    return true;
                }));
    }

    @Test
    void aRequestToAWorkflowKeepsItsKeyAndItsArguments() throws Exception {
        start(Map.of());
        cluster.on("n1").workflows().start(Desk.class, "w", "open");
        WorkflowHandle<String> desk = cluster.on("n1").workflows().handle(Desk.class, "w");
        assertEquals(1, keyed("k", () -> desk.request("ask", "a", Integer.class, null, DAY)));
        assertThrows(
                IdempotencyConflictException.class,
                () -> keyed("k", () -> desk.request("ask", "b", Integer.class, null, DAY)));

        desk.terminate("replaced");
        cluster.on("n1")
                .workflows()
                .start(Desk.class, "w", "open", StartOptions.DEFAULT.withIfClosed(StartOptions.IfClosed.REPLACE));
        assertThrows(
                AlreadyAppliedException.class,
                () -> keyed("k", () -> desk.request("ask", "a", Integer.class, null, DAY)));
    }

    @Test
    void aBestEffortCallMayReadButNotWrite() throws Exception {
        start(Map.of());
        Account account = account("n2").client();
        assertEquals(0, keyed("k", account::balance));
        String refusal = assertThrows(RuntimeException.class, () -> keyed("k", account::depositElsewhere))
                .getMessage();
        assertTrue(refusal.contains("best-effort"), refusal);
        assertEquals(1, account.depositElsewhere());
    }

    record Price(String text) {}

    @Test
    void aRepeatedPutReturnsTheValueThatTheFirstHasReplaced() throws Exception {
        start(Map.of());
        var prices = cluster.on("n1").collections().map("prices", String.class, Price.class);
        prices.put("a", new Price("old"));
        for (String between : List.of("x", "y")) {
            assertEquals(new Price("old"), keyed("k", () -> prices.put("a", new Price("new"))));
            prices.put("a", new Price(between));
            run(1);
        }
    }

    @Test
    void theOrderOfAMapDoesNotDistinguishRepetitions() throws Exception {
        start(Map.of());
        var set = cluster.on("n1").collections().set("s", String.class);
        assertTrue(keyed("k", () -> set.addAll(List.of("a", "b"))));
        assertTrue(keyed("k", () -> set.addAll(List.of("b", "a"))));
    }

    @Test
    void theKeyOfASignalWithStartOutlastsItsExecution() throws Exception {
        start(Map.of());
        var workflows = cluster.on("n2").workflows();
        Callable<WorkflowHandle<String>> call =
                () -> workflows.signalWithStart(Desk.class, "w", "open", "note", "a", null, StartOptions.DEFAULT);
        WorkflowHandle<String> first = keyed("starts", call);
        keyed("signals", call);
        first.terminate("done");
        first.delete();

        assertEquals(first.runId(), keyed("starts", call).runId());
        assertThrows(AlreadyAppliedException.class, () -> keyed("signals", call));
        assertThrows(ServiceException.class, first::describe);
    }

    @Test
    void fullCollectionsAnswerARepetitionAndLeaveANewKeyUnused() throws Exception {
        start(Map.of("muster.collections.max-bytes", "1MiB"));
        ReplicatedQueue<String> queue = cluster.on("n2").collections().queue("q", String.class);
        String element = "e".repeat(200_000);
        for (int i = 0; i < 4; i++) {
            queue.add(element);
        }
        Callable<Boolean> add = () -> {
            queue.add(element);
            return true;
        };
        keyed("first", add);
        run(1);
        keyed("first", add);
        assertThrows(OverloadedException.class, () -> keyed("late", add));
        assertThrows(
                OverloadedException.class,
                () -> keyed("first", () -> {
                    add.call();
                    queue.add(element, "own");
                    return true;
                }));
        queue.clear();
        run(1);
        keyed("late", add);
        assertEquals(1, queue.size());
    }

    @Test
    void theKeyAloneDecidesIfTheCallerSaysSo() throws Exception {
        start(Map.of());
        var counter = cluster.on("n3").collections().counter("c");
        assertEquals(5, keyed("k", () -> counter.add(5)));
        assertThrows(IdempotencyConflictException.class, () -> keyed("k", () -> counter.add(7)));
        assertEquals(5, keyed("k", true, () -> counter.add(7)));
        assertEquals(5, counter.get());
        keyed("job", () -> job("n1").enqueue("first"));
        keyed("job", true, () -> job("n2").enqueue("other"));
        run(2);
        assertEquals(List.of("first"), effects);
    }

    @Test
    void requestsThatAreRepeatedThroughFaultsTakeEffectOnce() throws Exception {
        start(Map.of());
        SplittableRandom random = new SplittableRandom(136);
        int rounds = 6;
        for (int round = 0; round < rounds; round++) {
            String key = "request" + round;
            for (int attempt = 0; attempt < 2; attempt++) {
                String node = "n" + random.nextInt(1, 4);
                for (Callable<?> write : writes(node, key)) {
                    var _ = cluster.fork(node, () -> keyed(key, write));
                }
                cluster.sim().runFor(Duration.ofMillis(random.nextLong(8)));
                cluster.strike(random);
            }
            run(10);
            for (Callable<?> write : writes(cluster.other(), key)) {
                try {
                    keyed(key, write);
                } catch (MusterException e) {
                    throw new AssertionError(key + " has failed in a healthy cluster", e);
                }
            }
        }
        run(30);
        assertEquals(rounds, cluster.on("n1").collections().counter("c").get());
        assertEquals(rounds, topic("n1", "t").read(0, 100).size());
        assertEquals(rounds, account("n1").client().balance());
        assertEquals(
                rounds,
                cluster.on("n1").workflows().counts().stream()
                        .mapToLong(each -> each.count())
                        .sum());
    }

    private List<Callable<?>> writes(String node, String key) {
        return List.of(
                () -> cluster.on(node).collections().counter("c").increment(),
                () -> topic(node, "t").publish(key),
                () -> account(node).tell(Account::deposit),
                () -> job(node).enqueue(key));
    }
}
