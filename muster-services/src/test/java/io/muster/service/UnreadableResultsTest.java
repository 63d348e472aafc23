package io.muster.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterException;
import io.muster.Outcome;
import io.muster.service.collection.ReplicatedCollections;
import io.muster.service.entity.EntityType;
import io.muster.service.entity.Rpc;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.status.HttpStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** A call whose caller cannot read its result either changes nothing, or has the outcome {@code APPLIED}. */
@Tag("slow")
class UnreadableResultsTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    /** Stands for a build whose constructor refuses negative prices. */
    private static final AtomicBoolean STRICT = new AtomicBoolean();

    private static final Quote OLD = new Quote(-1);

    private ServiceCluster cluster;
    private Services node;
    private ReplicatedCollections collections;

    record Quote(int price) {
        Quote {
            if (price < 0 && STRICT.get()) {
                throw new IllegalArgumentException("a negative price");
            }
        }
    }

    public interface Desk {
        @Rpc
        Quote quote();
    }

    public interface Archive {
        @Rpc(persisted = true)
        Quote quote();
    }

    public record Quoting() implements WorkflowCode<String, Quote> {
        @Override
        public Quote run(String input, WorkflowContext wf) {
            return OLD;
        }
    }

    @BeforeEach
    void start() {
        STRICT.set(false);
        cluster = new ServiceCluster(
                1,
                Map.of("muster.shards", "1"),
                on -> {
                    on.entities()
                            .register(EntityType.<Desk>builder("desk", Desk.class, self -> () -> OLD)
                                    .build());
                    on.entities()
                            .register(EntityType.<Archive>builder("archive", Archive.class, self -> () -> OLD)
                                    .build());
                    on.workflowRegistry().register(Quoting.class, WorkflowOptions.named("quoting"), Quoting::new);
                },
                Service.COLLECTIONS,
                Service.ENTITIES,
                Service.WORKFLOWS);
        node = cluster.on("n1");
        collections = node.collections();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private static void assertRefused(Executable call) {
        MusterException failure = assertThrows(MusterException.class, call);
        assertEquals(List.of("MUSTER-0831", Outcome.DEFINITE), List.of(failure.code(), failure.outcome()));
    }

    private static void assertApplied(Executable call) {
        MusterException failure = assertThrows(MusterException.class, call);
        assertEquals(Outcome.APPLIED, failure.outcome(), failure::toString);
        assertFalse(failure.retryable());
        assertEquals(500, HttpStatus.of(failure));
    }

    /** Runs calls at the same time on all nodes, and waits for them. */
    private <T> List<CompletableFuture<T>> race(int count, Function<Services, Callable<T>> call) {
        List<CompletableFuture<T>> calls = IntStream.range(0, count)
                .mapToObj(i -> "n" + (i % 3 + 1))
                .map(id -> cluster.fork(id, call.apply(cluster.on(id))))
                .toList();
        cluster.sim().runUntil("the calls", LIMIT, () -> calls.stream().allMatch(CompletableFuture::isDone));
        return calls;
    }

    @Test
    void aMapOrAReferenceKeepsAValueThatTheCallerCannotRead() {
        var map = collections.map("m", String.class, Quote.class);
        var ref = collections.ref("r", Quote.class);
        map.put("k", OLD);
        ref.set(OLD);
        long version = map.version();
        STRICT.set(true);
        Quote next = new Quote(1);

        // The other nodes may not have applied the value yet.
        for (String id : List.of("n3", "n2", "n1")) {
            var there = cluster.on(id).collections().map("m", String.class, Quote.class);
            assertRefused(() -> there.put("k", next));
            assertRefused(() -> there.put("k", next, LIMIT));
            assertRefused(() -> there.replace("k", next));
            assertRefused(() -> there.remove("k"));
        }
        assertRefused(() -> ref.set(next));
        assertRefused(ref::clear);

        STRICT.set(false);
        assertEquals(version, map.version());
        assertEquals(OLD, map.get("k"));
        assertEquals(Optional.of(OLD), ref.get());
    }

    @Test
    void aReplicaThatIsBehindDoesNotLetACallReplaceTheValue() {
        cluster.sim().runFor(Duration.ofSeconds(5));
        String leader = node.node().glance("muster-data").leaderId();
        String behind = cluster.other(leader);
        var there = cluster.on(behind).collections().map("m", String.class, Quote.class);
        there.put("other", new Quote(0));
        var map = cluster.on(leader).collections().map("m", String.class, Quote.class);
        cluster.sim().partition(behind);
        map.put("k", OLD);
        cluster.sim().heal();
        STRICT.set(true);

        assertRefused(() -> there.put("k", new Quote(1)));
    }

    @Test
    void theCallsThatReturnNoValueDiscardAnUnreadableOne() {
        var map = collections.map("m", String.class, Quote.class);
        map.putAll(Map.of("a", OLD, "b", OLD));
        STRICT.set(true);

        assertTrue(map.keySet().remove("a"));
        map.putAll(Map.of("b", new Quote(2)));

        assertNull(map.replace("a", new Quote(3)));
        assertEquals(Map.of("b", new Quote(2)), Map.copyOf(map));
    }

    @Test
    void aListKeepsAnElementThatTheCallerCannotRead() {
        var list = collections.list("l", Quote.class);
        list.add(OLD);
        STRICT.set(true);

        assertRefused(() -> list.remove(0));
        assertRefused(() -> list.set(0, new Quote(1)));
        assertRefused(list::pollFirst);
        assertRefused(list::pollLast);

        STRICT.set(false);
        assertEquals(List.of(OLD), List.copyOf(list));
    }

    @Test
    void aPriorityQueueKeepsAnItemThatTheCallerCannotRead() {
        var queue = collections.priorityQueue("q", String.class, Quote.class);
        queue.put("k", OLD, 5);
        STRICT.set(true);
        Quote next = new Quote(1);

        assertRefused(queue::pollMin);
        assertRefused(queue::pollMax);
        assertRefused(() -> queue.remove("k"));
        assertRefused(() -> queue.put("higher", next, 6, 1));
        assertEquals("lower", queue.put("lower", next, 4, 1).orElseThrow().key());
        assertEquals(Optional.empty(), queue.put("higher", next, 6, 2));

        STRICT.set(false);
        assertEquals(OLD, queue.pollMin().orElseThrow().value());
    }

    @Test
    void concurrentPollsPutBackWhatTheyCannotRead() {
        var list = collections.list("l", Quote.class);
        var queue = collections.priorityQueue("q", String.class, Quote.class);
        list.addAll(List.of(new Quote(1), OLD));
        queue.put("readable", new Quote(1), 1);
        queue.put("old", OLD, 2);
        STRICT.set(true);

        for (var polls : List.of(
                this.<Object>race(6, on -> on.collections().list("l", Quote.class)::pollFirst),
                this.<Object>race(6, on -> on.collections().priorityQueue("q", String.class, Quote.class)::pollMin))) {
            assertTrue(polls.stream()
                    .filter(CompletableFuture::isCompletedExceptionally)
                    .anyMatch(poll -> ((MusterException) poll.exceptionNow()).outcome() == Outcome.APPLIED));
        }

        STRICT.set(false);
        assertEquals(List.of(OLD), List.copyOf(list));
        assertEquals(OLD, queue.pollMin().orElseThrow().value());
    }

    @Test
    void concurrentPutsToOneKeyEachReplaceAnotherValue() {
        var map = collections.map("m", String.class, Quote.class);
        map.put("k", new Quote(0));
        int[] last = {0};

        var puts = race(
                60,
                on -> () -> on.collections().map("m", String.class, Quote.class).put("k", new Quote(++last[0])));

        List<Quote> seen =
                new ArrayList<>(puts.stream().map(CompletableFuture::join).toList());
        seen.add(map.get("k"));
        assertEquals(61, Set.copyOf(seen).size());
    }

    @Test
    void aWorkflowWhoseResultCannotBeReadHasRun() {
        STRICT.set(true);

        assertApplied(() -> node.workflows().execute(Quoting.class, "k", "", LIMIT));
    }

    @Test
    void anEntityWhoseResultCannotBeReadHasRun() {
        STRICT.set(true);

        assertApplied(node.entities().of(Desk.class).get("d")::quote);
        assertApplied(node.entities().of(Archive.class).get("a")::quote);
    }
}
