package io.muster.service.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ServiceException;
import io.muster.service.Service;
import io.muster.service.ServiceCluster;
import io.muster.service.Services;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Entities that wait for each other, on three nodes and three shards. */
@Tag("slow")
class CrossingCallsTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final List<ServiceException> cycles = new CopyOnWriteArrayList<>();
    private final List<String> asked = new CopyOnWriteArrayList<>();
    private Duration timeout = Duration.ofSeconds(30);
    private ServiceCluster cluster;

    interface Purse {
        /** Pauses, then passes the amount along a route to its last entity. */
        @Rpc(persisted = true)
        void pay(int pauseMillis, List<String> route, int amount);

        @Rpc(persisted = true)
        void receive(List<String> route, int amount);

        @Rpc(persisted = true)
        void payAfterAsking(String other, int amount);

        /** Like {@link #ask}, but stored. */
        @Rpc(persisted = true)
        void relay(int pauseMillis, List<String> route);

        /** Pauses, then asks the entities of a route in turn. */
        @Rpc
        void ask(int pauseMillis, List<String> route);

        @Rpc
        int balance();
    }

    private final class SavedPurse implements Purse {
        private final EntityContext self;
        private final Services services;

        SavedPurse(EntityContext self, Services services) {
            this.self = self;
            this.services = services;
        }

        private void pause(int millis) {
            try {
                services.node().host().sleep(Duration.ofMillis(millis));
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }

        private void call(String id, Consumer<Purse> call) {
            try {
                call.accept(services.entities()
                        .of(Purse.class)
                        .ref(id)
                        .timeout(timeout)
                        .client());
            } catch (ServiceException e) {
                if (e.code().equals("MUSTER-0863") || e.code().equals("MUSTER-0864")) {
                    cycles.add(e);
                }
                throw e;
            }
        }

        @Override
        public void pay(int pauseMillis, List<String> route, int amount) {
            self.save(balance() - amount);
            pause(pauseMillis);
            receive(route, amount);
        }

        @Override
        public void receive(List<String> route, int amount) {
            if (route.isEmpty()) {
                self.save(balance() + amount);
            } else {
                call(route.getFirst(), next -> next.receive(route.subList(1, route.size()), amount));
            }
        }

        @Override
        public void payAfterAsking(String other, int amount) {
            ask(500, List.of(other));
            self.save(balance() - amount);
            services.entities().of(Purse.class).ref(other).tell(purse -> purse.receive(List.of(), amount));
        }

        @Override
        public void ask(int pauseMillis, List<String> route) {
            pause(pauseMillis);
            if (route.isEmpty()) {
                asked.add(self.id());
            } else {
                call(route.getFirst(), next -> next.ask(0, route.subList(1, route.size())));
            }
        }

        @Override
        public void relay(int pauseMillis, List<String> route) {
            pause(pauseMillis);
            if (route.isEmpty()) {
                asked.add(self.id());
            } else {
                call(route.getFirst(), next -> next.relay(0, route.subList(1, route.size())));
            }
        }

        @Override
        public int balance() {
            return self.state(Integer.class).orElse(0);
        }
    }

    private void start(int concurrency) {
        cluster = new ServiceCluster(
                1,
                Map.of("muster.shards", "3"),
                services -> services.entities()
                        .register(
                                EntityType.<Purse>builder("purse", Purse.class, self -> new SavedPurse(self, services))
                                        .concurrency(concurrency)
                                        .build()),
                Service.ENTITIES);
        run(3);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private void run(int seconds) {
        cluster.sim().runFor(SECOND.multipliedBy(seconds));
    }

    private ClusterEntities entities() {
        return cluster.on(cluster.other()).entities();
    }

    private void tell(String id, EntityRef.Tell<Purse> call) {
        entities().of(Purse.class).ref(id).tell(call);
    }

    private List<Integer> balances(String... ids) {
        return Stream.of(ids)
                .map(id -> entities().of(Purse.class).get(id).balance())
                .toList();
    }

    private List<StoredMessage> dead() {
        return entities().messages(StoredMessage.State.DEAD, "", 100);
    }

    private void restartAll() {
        cluster.sim().ids().forEach(cluster.sim()::crash);
        cluster.sim().ids().forEach(cluster.sim()::restart);
        run(6);
    }

    private void restartWhenQueued(int messages) {
        for (int i = 0; entities().messages(StoredMessage.State.QUEUED, "", 100).size() < messages; i++) {
            assertTrue(i < 200, "the nested calls were not stored");
            cluster.sim().runFor(Duration.ofMillis(5));
        }
        assertEquals(List.of(), cycles);
        restartAll();
    }

    private void requeue() {
        dead().forEach(letter -> entities().requeue(letter.messageId()));
        run(3);
        assertEquals(List.of(), dead());
    }

    private void assertOneCycle(String... path) {
        assertEquals(
                List.of("MUSTER-0863"),
                cycles.stream().map(ServiceException::code).toList());
        String expected = String.join(
                " -> ", Stream.of(path).map(id -> "purse '" + id + "'").toList());
        assertTrue(cycles.getFirst().getMessage().contains(expected + ";"), cycles.getFirst()::getMessage);
    }

    @Test
    void oneOfTwoCrossingPaymentsIsADeadLetterWithoutEffectAndCanBeRequeuedOnANewLeader() {
        start(1);
        tell("a", purse -> purse.pay(500, List.of("b"), 10));
        tell("b", purse -> purse.pay(500, List.of("a"), 30));
        run(2);
        assertOneCycle("a", "b", "a");
        assertTrue(dead().getFirst().failure().contains("purse 'a' -> purse 'b' -> purse 'a'"));
        assertEquals(List.of(30, -30), balances("a", "b"));

        restartAll();
        requeue();
        assertEquals(List.of(20, -20), balances("a", "b"));
    }

    @Test
    void aRingOfTwelveLosesOneCallAndThoseThatQueueBehindItLoseNone() {
        start(1);
        List<String> ring = IntStream.range(10, 22).mapToObj(i -> "r" + i).toList();
        for (int i = 0; i < ring.size(); i++) {
            List<String> next = List.of(ring.get((i + 1) % ring.size()));
            tell(ring.get(i), purse -> purse.pay(1000, next, 1));
        }
        tell("a", purse -> purse.pay(0, List.of("r15"), 5));
        run(5);
        List<String> path = new ArrayList<>(ring);
        path.add("r10");
        assertOneCycle(path.toArray(String[]::new));
        requeue();
        assertEquals(List.of(-5, 0, 0, 5), balances("a", "r10", "r11", "r15"));
    }

    @Test
    void aCallThatHasBegunIsNotChosenAndItsCallersFailWithTheChosenOne() {
        start(1);
        tell("a", purse -> purse.pay(500, List.of("b", "c"), 10));
        tell("c", purse -> purse.pay(500, List.of("a"), 30));
        run(3);
        assertOneCycle("b", "c", "a", "b");
        assertEquals(List.of(30, 0, -30), balances("a", "b", "c"));
        requeue();
        assertEquals(List.of(20, 0, -20), balances("a", "b", "c"));
    }

    @Test
    void aCycleIsFoundAlthoughItsCallsTimeOutAndNeverWaitAtTheSameTime() {
        timeout = Duration.ofMillis(300);
        start(1);
        tell("a", purse -> purse.pay(200, List.of("b"), 10));
        tell("b", purse -> purse.pay(3000, List.of("a"), 30));
        run(40);
        assertOneCycle("a", "b", "a");
        assertEquals(List.of(30, -30), balances("a", "b"));
    }

    @Test
    void aWithdrawnBestEffortCallNeverRuns() {
        start(1);
        tell("a", purse -> purse.ask(500, List.of("b")));
        tell("b", purse -> purse.ask(500, List.of("a")));
        run(3);
        assertOneCycle("a", "b", "a");
        assertEquals(List.of("a"), asked);
    }

    @Test
    void aDeliveryIsRepeatedIfThatDoesNotRepeatTheCycle() {
        start(1);
        tell("a", purse -> purse.payAfterAsking("b", 10));
        tell("b", purse -> purse.payAfterAsking("a", 30));
        run(4);
        assertOneCycle("a", "b", "a");
        assertEquals(List.of(), dead());
        assertEquals(List.of(20, -20), balances("a", "b"));
    }

    @Test
    void concurrentEntitiesFormACycleOnlyIfAllTheirThreadsWait() {
        start(2);
        tell("a", purse -> purse.ask(500, List.of("b")));
        tell("b", purse -> purse.ask(500, List.of("a")));
        tell("a", purse -> purse.ask(3000, List.of()));
        tell("b", purse -> purse.ask(3000, List.of()));
        run(4);
        assertEquals(List.of(List.of(), 4), List.of(cycles, asked.size()));

        for (int i = 0; i < 2; i++) {
            tell("a", purse -> purse.ask(500, List.of("b")));
            tell("b", purse -> purse.ask(500, List.of("a")));
        }
        run(3);
        assertOneCycle("a", "b", "a");
        assertEquals(7, asked.size());
    }

    @Test
    void newLeadersWithdrawACallThatNoEarlierLeaderCouldReach() {
        start(1);
        tell("a", purse -> purse.pay(500, List.of("b"), 10));
        tell("b", purse -> purse.pay(500, List.of("a"), 30));
        restartWhenQueued(4);
        assertOneCycle("a", "b", "a");
        assertEquals(List.of(30, -30), balances("a", "b"));
    }

    @Test
    void aCallThatAnEarlierLeaderMayHaveBegunIsNotWithdrawnAndRunsOnce() {
        start(2);
        for (int i = 0; i < 2; i++) {
            tell("a", purse -> purse.relay(500, List.of("b")));
            tell("b", purse -> purse.relay(500, List.of("a")));
        }
        restartWhenQueued(8);
        assertEquals(
                List.of("MUSTER-0864"),
                cycles.stream().map(ServiceException::code).toList());
        assertEquals(List.of("a", "a", "b", "b"), asked.stream().sorted().toList());
        assertEquals(List.of(), dead());
    }

    @Test
    void aChainThatIsSlowOrQueuedIsNoCycle() {
        start(1);
        tell("c", purse -> purse.ask(8000, List.of()));
        tell("b", purse -> purse.pay(0, List.of("c"), 1));
        tell("a", purse -> purse.pay(0, List.of("b", "c"), 2));
        tell("d", purse -> purse.ask(0, List.of("a", "c")));
        run(10);
        assertEquals(List.of(), cycles);
        assertEquals(List.of(-2, -1, 3), balances("a", "b", "c"));
    }
}
