package io.muster.service.collection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Consistency;
import io.muster.OverloadedException;
import io.muster.ReadTimeoutException;
import io.muster.read.StaleReadException;
import io.muster.service.ClientFixture;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ClientCollectionsTest extends ClientFixture {
    private static final String GROUP = "muster-data";

    private final ReplicatedCollections client = on(CLIENT).collections();
    private final ReplicatedCollections member = on("n1").collections();

    record Sku(String code) {}

    static final class Changed {
        record Sku(String code, int variant) {}
    }

    private static ReplicatedMap<String, String> map(ReplicatedCollections of) {
        return of.map("m", String.class, String.class);
    }

    private static ReplicatedQueue<String> queue(ReplicatedCollections of) {
        return of.queue("q", String.class);
    }

    @Test
    void aClientReadsWhatAMemberHasWritten() throws Exception {
        member.multimap("tags", String.class, Sku.class).putAll("a", List.of(new Sku("x"), new Sku("y")));
        assertEquals(
                Set.of(new Sku("x"), new Sku("y")),
                client.multimap("tags", String.class, Sku.class).get("a"));

        var ranked = client.priorityQueue("p", Integer.class, String.class);
        ranked.putAll(IntStream.range(0, 300)
                .mapToObj(i -> new ReplicatedPriorityQueue.Item<>(i, "v", -i))
                .toList());
        assertEquals(299, ranked.peekMin().orElseThrow().key());
        assertEquals(-7, ranked.find(7).orElseThrow().priority());
        List<Integer> keys = new ArrayList<>();
        ranked.descendingIterator().forEachRemaining(item -> keys.add(item.key()));
        assertEquals(IntStream.range(0, 300).boxed().toList(), keys);

        member.counter("c").add(4);
        assertEquals(5, client.counter("c").increment());
        assertEquals(5, client.counter("c").at(Consistency.LOCAL).get());
        assertEquals(member.counter("c").version(), client.counter("c").version());
        assertTrue(member.idSequence("i").next() < client.idSequence("i").next());

        var once = fork(CLIENT, () -> client.once("o", String.class).await(MINUTE));
        sim.runFor(SECOND);
        member.once("o", String.class).set("first");
        assertEquals("first", sim.await(once));
    }

    @Test
    void aPageLargerThanARequestArrivesWhole() {
        String large = "x".repeat(200_000);
        IntStream.range(0, 8).forEach(i -> map(member).put("k" + i, i + large));
        assertEquals(Map.copyOf(map(member)), Map.copyOf(map(client)));
        map(member).put("a", large);
        assertTrue(map(client).replace("a", large, large + "y"), "the level allows a comparison by hash");
    }

    @Test
    void aClientGetsTheErrorsOfAMember() {
        map(member).put("a", "1");
        assertCode("MUSTER-0830", () -> client.counter("m").get());
        assertThrows(
                IndexOutOfBoundsException.class,
                () -> client.list("l", String.class).get(0));
        assertThrows(
                NoSuchElementException.class,
                () -> client.list("l", String.class).getLast());
        member.map("skus", Sku.class, String.class).put(new Sku("x"), "1");
        assertCode(
                "MUSTER-0833",
                () -> client.map("skus", Changed.Sku.class, String.class).get(new Changed.Sku("x", 1)));

        sim.partition(CLIENT);
        assertCode(ReadTimeoutException.CODE, () -> map(client).get("a"));
    }

    @Test
    void aClientKeepsTheBoundOfAllCollections() {
        String large = "x".repeat(200_000);
        IntStream.range(0, 20).forEach(i -> map(client).put("k" + i, large));
        assertThrows(OverloadedException.class, () -> map(client).put("more", large));
        map(client).put("k0", large, SECOND);
        sim.runFor(SECOND.multipliedBy(2));
        assertNull(map(client).get("k0"));
        map(client).put("more", large);
        assertThrows(
                OverloadedException.class,
                () -> map(on(OTHER_CLIENT).collections()).put("again", large));
    }

    @Test
    void aWriteAndAReadSurviveTheLossOfTheLeader() {
        client.counter("c").increment();
        sim.crash(sim.leader(GROUP));
        assertEquals(1, client.counter("c").get());
        assertEquals(2, client.counter("c").increment());
    }

    @Test
    void reachesWaitsForTheLeader() {
        map(member).put("a", "1");
        long version = map(member).version();
        assertTrue(sim.await(map(client).reaches(version, SECOND)) >= version);
        var never = map(client).reaches(version + 1000, SECOND);
        sim.runFor(SECOND.multipliedBy(2));
        assertInstanceOf(StaleReadException.class, never.exceptionNow());
    }

    @Test
    void waitingConsumersWriteNothingAndAreWokenAtOnce() {
        queue(client).add("raises the level");
        queue(client).clear();
        var takes = Stream.generate(() ->
                        fork(CLIENT, () -> queue(client).take(MINUTE, MINUTE).value()))
                .limit(5)
                .toList();
        sim.runFor(SECOND);
        long before = entries(GROUP);
        sim.runFor(SECOND.multipliedBy(3).plusMillis(300));
        assertEquals(before, entries(GROUP));

        queue(member).addAll(List.of("a", "b"));
        sim.runFor(MOMENT);
        assertEquals(
                List.of("a", "b"),
                takes.stream()
                        .filter(Future::isDone)
                        .map(Future::resultNow)
                        .sorted()
                        .toList());
        assertEquals(before + 3, entries(GROUP), "one entry for the elements, and one for each take");
        assertEquals(2, queue(client).taken());
    }

    @Test
    void aTakeOutlastsTheLeaderAndTheElementOfAKilledClientReturns() throws Exception {
        var take = fork(CLIENT, () -> queue(client).take(MINUTE, SECOND.multipliedBy(5)));
        sim.runFor(SECOND);
        sim.crash(sim.leader(GROUP));
        ReplicatedQueue<String> other = queue(on(OTHER_CLIENT).collections());
        other.add("a");
        assertEquals("a", sim.await(take).value());

        sim.crash(CLIENT);
        var again = other.take(MINUTE, MINUTE);
        assertEquals(2, again.attempt());
        assertTrue(again.acknowledge());
        assertEquals(0, other.size());
    }

    @Test
    void aWaiterPassesALatchThatWasDeletedRightAfterItOpened() {
        member.latch("l").trySetCount(1);
        var waiting = fork(CLIENT, () -> {
            client.latch("l").await(MINUTE);
            return true;
        });
        sim.runFor(MOMENT);
        sim.pause(CLIENT, SECOND);
        member.latch("l").countDown();
        member.delete("l");
        sim.runFor(SECOND.plus(MOMENT));
        assertTrue(waiting.getNow(false));
        assertThrows(TimeoutException.class, () -> client.latch("l").await(SECOND));
    }

    @Test
    void clientsMeetAtABarrierAndAKilledOneLeavesNoRow() throws Exception {
        var first = fork(CLIENT, () -> client.barrier("b").await("one", 2, MINUTE));
        sim.runFor(MOMENT);
        long round = on(OTHER_CLIENT).collections().barrier("b").await("two", 2, MINUTE);
        sim.runFor(MOMENT);
        assertEquals(round, first.getNow(0L));

        String before = rows(GROUP);
        var _ = fork(CLIENT, () -> client.barrier("b").await("one", 2, MINUTE));
        sim.runFor(SECOND);
        assertEquals(1, on(OTHER_CLIENT).collections().barrier("b").waiting());
        assertNotEquals(before, rows(GROUP));
        sim.crash(CLIENT);
        sim.runFor(SECOND.multipliedBy(12));
        assertEquals(before, rows(GROUP));
    }

    private static String show(Change<String, String> change) {
        return switch (change) {
            case Change.Reset<String, String> reset -> "reset " + new TreeMap<>(reset.content());
            case Change.Put<String, String> put -> put.key() + "=" + put.value();
            case Change.Removed<String, String> removed -> "-" + removed.key();
        };
    }

    @Test
    void aWatcherGetsEveryChangeInOrderAndTheContentAfterANewLeader() throws Exception {
        ReplicatedMap<String, String> map = map(on(OTHER_CLIENT).collections());
        map.put("a", "1");
        List<String> all = new ArrayList<>();
        List<String> one = new ArrayList<>();
        AutoCloseable watch = map(client).watch(change -> all.add(show(change)));
        map(client).watch("b", change -> one.add(show(change)));
        sim.runFor(SECOND);
        map.put("b", "2");
        map.put("b", "3");
        map.remove("a");
        sim.runFor(SECOND);
        assertEquals(List.of("reset {a=1}", "b=2", "b=3", "-a"), all);
        assertEquals(List.of("reset {}", "b=2", "b=3"), one);

        sim.crash(sim.leader(GROUP));
        sim.runFor(SECOND.multipliedBy(6));
        map.put("c", "4");
        sim.runFor(SECOND);
        watch.close();
        map.put("d", "5");
        sim.runFor(SECOND);
        assertEquals(List.of("reset {b=3}", "c=4"), all.subList(4, all.size()));
    }

    @Test
    void aWatcherThatWasForgottenGetsTheContentAgain() {
        List<String> seen = new ArrayList<>();
        map(client).watch(change -> seen.add(show(change)));
        on(OTHER_CLIENT).collections().ref("keeps the feed", String.class).watch(value -> {});
        sim.runFor(SECOND);
        sim.partition(CLIENT);
        sim.runFor(SECOND.multipliedBy(15));
        map(member).put("a", "1");
        sim.heal();
        sim.runFor(SECOND.multipliedBy(8));
        assertEquals(List.of("reset {}", "reset {a=1}"), seen);
    }

    @Test
    void aWatcherThatIsTooFarBehindGetsTheContentAgain() {
        List<Change<Integer, Boolean>> seen = new ArrayList<>();
        client.set("s", Integer.class).watch(seen::add);
        sim.runFor(SECOND);
        sim.pause(CLIENT, SECOND);
        member.set("s", Integer.class).addAll(IntStream.range(0, 10_001).boxed().toList());
        sim.runFor(SECOND.multipliedBy(2));
        assertEquals(2, seen.size());
        assertEquals(
                10_001,
                assertInstanceOf(Change.Reset.class, seen.getLast()).content().size());
    }
}
