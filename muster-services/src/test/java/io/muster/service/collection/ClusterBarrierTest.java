package io.muster.service.collection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.muster.ServiceException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ClusterBarrierTest extends CollectionFixture {
    private ClusterBarrier barrier(String node) {
        return on(node).barrier("step");
    }

    private CompletableFuture<Long> arrive(String node, String party, int parties) {
        barrier(node).waiting();
        var call = cluster.fork(node, () -> barrier(node).await(party, parties, MINUTE));
        sim.runFor(MOMENT);
        return call;
    }

    @Test
    void allPartiesPassEachRoundTogetherAndLeaveNothing() {
        List<CompletableFuture<List<Long>>> parties = sim.ids().stream()
                .map(node -> cluster.fork(node, () -> {
                    List<Long> rounds = new ArrayList<>();
                    for (int i = 0; i < 5; i++) {
                        rounds.add(barrier(node).await(node, 3, MINUTE));
                    }
                    return rounds;
                }))
                .toList();
        List<Long> rounds = sim.await(parties.getFirst());
        assertEquals(List.copyOf(new TreeSet<>(rounds)), rounds);
        parties.forEach(party -> assertEquals(rounds, sim.await(party)));
        assertEquals(0, barrier("n1").waiting());
        assertEquals(0, sim.node("n1").metrics().get("muster_collections_bytes"));
    }

    @Test
    void aPartyThatGivesUpIsNotCounted() {
        assertThrows(TimeoutException.class, () -> barrier("n1").await("a", 2, SECOND));
        assertInstanceOf(
                InterruptedException.class, interrupt("n2", () -> barrier("n2").await("b", 2, MINUTE)));
        assertEquals(0, barrier("n3").waiting());
    }

    @Test
    void callsOfOnePartyCountOnce() {
        var first = arrive("n1", "a", 2);
        var second = arrive("n2", "a", 2);
        assertFalse(first.isDone() || second.isDone());
        long round = arrive("n3", "b", 2).resultNow();
        assertEquals(List.of(round, round), List.of(first.resultNow(), second.resultNow()));
    }

    @Test
    void onlyALivePartyKeepsItsPlace() {
        var live = arrive("n1", "a", 3);
        assertFalse(arrive("n2", "b", 3).isDone());
        assertEquals(2, barrier("n3").waiting());
        sim.crash("n2");
        sim.runFor(SECOND.multipliedBy(11));
        assertEquals(1, barrier("n3").waiting());
        assertFalse(live.isDone());
    }

    @Test
    void aPartyThatWasCutOffLearnsThatItHasPassed() {
        var cutOff = arrive("n1", "a", 2);
        sim.partition("n1");
        sim.runFor(SECOND.multipliedBy(4));
        long round = sim.await(arrive("n2", "b", 2));
        sim.runFor(SECOND.multipliedBy(12));
        sim.heal();
        assertEquals(round, sim.await(cutOff));
        assertEquals(0, barrier("n2").waiting());
    }

    @Test
    void aWithdrawalWithoutAQuorumHasAnUnknownOutcome() {
        var call = arrive("n1", "a", 2);
        sim.partition("n1");
        sim.runUntil("the call to end", MINUTE.multipliedBy(2), call::isDone);
        assertEquals(
                "MUSTER-0837",
                assertInstanceOf(ServiceException.class, failureOf(call)).code());
    }

    @Test
    void anotherNumberOfPartiesIsRefused() {
        var first = arrive("n1", "a", 3);
        assertEquals(
                "MUSTER-0836",
                assertThrows(ServiceException.class, () -> barrier("n2").await("b", 2, SECOND))
                        .code());
        assertThrows(IllegalArgumentException.class, () -> barrier("n2").await("b", 0, SECOND));
        assertFalse(first.isDone());
    }
}
