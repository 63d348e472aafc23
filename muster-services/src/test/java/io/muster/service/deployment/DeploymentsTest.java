package io.muster.service.deployment;

import static io.muster.service.deployment.Shop.Build.NARROW;
import static io.muster.service.deployment.Shop.Build.WIDE;
import static io.muster.service.deployment.Shop.Wide.parcel;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ServiceException;
import io.muster.service.deployment.Shop.Narrow;
import io.muster.service.deployment.Shop.Wide;
import io.muster.service.job.StoredSchedule;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowState;
import io.muster.testing.scale.SeedRange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The services while the nodes run different builds, and after a rollback. */
@Tag("deep")
class DeploymentsTest {

    private static final Duration LIMIT = Duration.ofSeconds(30);

    @SuppressWarnings("NullAway.Init")
    private Shop shop;

    @AfterEach
    void close() {
        shop.close();
    }

    /** Starts a cluster in which only n1 has the wide build, and never leads the shard unless it must. */
    private void canary() {
        shop = new Shop(1, NARROW, Map.of("muster.shard.rebalance-delay", "1h"));
        shop.deploy(WIDE, "n1");
        assertFalse(shop.on("n1").node().isLeader("muster-shard-0"));
    }

    private void rolledOut(Map<String, String> properties) {
        shop = new Shop(1, NARROW, properties);
        shop.on("n1").entities().of(Narrow.Cart.class).get("first").add(new Narrow.Parcel("0", Narrow.Speed.NORMAL));
        shop.effects.clear();
        shop.deployAll(WIDE);
    }

    private void addToANewerCartAfterARollback(String id) {
        rolledOut(Map.of());
        shop.on("n1").entities().of(Wide.Cart.class).get("c").add(parcel("a", "V"));
        shop.deployAll(NARROW);
        shop.on("n1")
                .entities()
                .of(Narrow.Cart.class)
                .ref("c")
                .tell(cart -> cart.add(new Narrow.Parcel(id, Narrow.Speed.NORMAL)));
    }

    private void send(String node, Wide.Parcel parcel) {
        shop.on(node).jobs().of(Wide::send).enqueue(parcel.id(), parcel, StartOptions.DEFAULT);
    }

    private WorkflowInfo info(String type, String key) {
        return shop.on("n1").workflows().execution(type, key).describe();
    }

    private static void assertRefused(Executable call) {
        assertEquals("MUSTER-0971", assertThrows(ServiceException.class, call).code());
    }

    @Test
    void aJobWithANewFieldMovesToTheNewBuild() {
        canary();
        send("n1", parcel("empty", null));
        send("n1", parcel("a", "V"));
        shop.pass(2);
        assertEquals(List.of("job empty NORMAL null"), shop.effects);
        assertTrue(info("job:send", "a").waitingFor().contains("Parcel.voucher"));
        assertEquals(1, shop.waiting());
        shop.pass(15);
        assertEquals(List.of("job empty NORMAL null", "job a NORMAL V"), shop.effects);
        assertEquals(0, shop.waiting());
    }

    @Test
    void aJobWithANewConstantWaitsInsteadOfBeingParked() {
        canary();
        send("n1", new Wide.Parcel("a", Wide.Speed.OVERNIGHT, null));
        shop.pass(12);
        assertEquals(List.of("job a OVERNIGHT null"), shop.effects);
    }

    @Test
    void theBalancerDoesNotReturnAShardToTheOldBuild() {
        shop = new Shop(1, NARROW, Map.of());
        shop.pass(5);
        String owner = shop.on("n1").node().awaitLeader("muster-shard-0", LIMIT);
        String canary = shop.cluster.other(owner);
        shop.deploy(WIDE, canary);
        send(canary, parcel("a", "V"));
        shop.pass(30);
        assertEquals(List.of("job a NORMAL V"), shop.effects);
        assertTrue(shop.on(canary).node().isLeader("muster-shard-0"));
    }

    @Test
    void aSignalWithANewFieldIsReadByTheNewBuild() throws Exception {
        canary();
        var run = shop.on("n1").workflows().start(Wide.Flow.class, "a", parcel("a", null));
        run.signal("go", parcel("s", "S"));
        assertEquals("null S", run.join(LIMIT));
    }

    @Test
    void aSignalOfANewClassIsNotSetAside() throws Exception {
        canary();
        var run = shop.on("n1").workflows().start(Wide.Flow.class, "a", parcel("recall", null));
        run.signal("go", new Wide.Recall("broken"));
        assertEquals("broken", run.join(LIMIT));
    }

    @Test
    void aSignalOfAnotherClassOfTheSameBuildIsSetAside() {
        shop = new Shop(1, NARROW, Map.of("muster.shard.rebalance-delay", "1h"));
        shop.deploy(NARROW, "n1");
        var parcel = new Narrow.Parcel("a", Narrow.Speed.NORMAL);
        var run = shop.on("n1").workflows().start(Narrow.Flow.class, "a", parcel);
        run.signal("go", new Narrow.Basket(1));
        run.signal("go", parcel);
        shop.pass(1);
        // No running node has used the class of the first signal after this restart.
        shop.deploy(NARROW, "n1");
        shop.pass(60);
        assertEquals(WorkflowState.COMPLETED, info("flow", "a").state());
    }

    @Test
    void aRecordedResultWaitsForTheBuildThatWroteIt() throws Exception {
        rolledOut(Map.of());
        shop.on("n1").workflows().start(Wide.Flow.class, "a", parcel("fetch", null));
        shop.deployAll(NARROW);
        shop.on("n1").workflows().execution("flow", "a").signal("go", new Narrow.Parcel("s", Narrow.Speed.NORMAL));
        shop.pass(5);
        assertEquals(WorkflowState.RUNNING, info("flow", "a").state());
        shop.deploy(WIDE, "n1");
        assertEquals(
                "R null", shop.on("n1").workflows().handle(Wide.Flow.class, "a").join(LIMIT));
    }

    @Test
    void anEntityCallWithANewFieldIsRunByTheNewBuild() {
        canary();
        shop.on("n1").entities().of(Wide.Cart.class).ref("c").tell(cart -> cart.add(parcel("a", "V")));
        shop.pass(15);
        assertEquals(List.of("cart a V"), shop.effects);
    }

    @Test
    void anOldBuildDoesNotRewriteTheStateOfAnEntity() {
        addToANewerCartAfterARollback("b");
        shop.pass(60);
        assertEquals(List.of("cart a V"), shop.effects);
        assertTrue(
                shop.stalls().toString().contains("Basket.voucher"),
                shop.stalls().toString());
        shop.deploy(WIDE, "n1");
        shop.pass(10);
        assertEquals(List.of("cart a V", "cart b V"), shop.effects);
    }

    @Test
    void aCallThatWaitsForItsStateDoesNotRepeatWhatItDidBefore() {
        addToANewerCartAfterARollback("announced");
        shop.pass(60);
        // Each node that has led the shard has tried the call once.
        List<String> early = List.copyOf(shop.effects);
        shop.pass(60);
        assertTrue(early.contains("announcement"));
        assertEquals(early, shop.effects);
    }

    @Test
    void aConsumerMovesToTheNewBuild() {
        canary();
        shop.on("n1")
                .topics()
                .durable("parcels", Wide.Parcel.class)
                .publishAll(List.of(parcel("a", null), parcel("b", "V")));
        shop.pass(25);
        assertEquals(List.of("message a null", "message b V"), shop.effects);
    }

    @Test
    void anOldBuildReadsACollectionButDoesNotRewriteOrTakeItsNewValues() {
        canary();
        var wide = shop.on("n1").collections();
        var narrow = shop.on("n2").collections();
        wide.map("m", String.class, Wide.Parcel.class).put("a", parcel("a", "V"));
        wide.list("l", Wide.Parcel.class).add(parcel("a", "V"));
        wide.queue("q", Wide.Parcel.class).add(parcel("a", "V"));
        wide.priorityQueue("p", String.class, Wide.Parcel.class).put("a", parcel("a", "V"), 1);

        var map = narrow.map("m", String.class, Narrow.Parcel.class);
        var part = new Narrow.Parcel("a", Narrow.Speed.NORMAL);
        var other = new Narrow.Parcel("b", Narrow.Speed.NORMAL);
        assertRefused(() -> map.computeIfPresent("a", (key, value) -> other));
        assertEquals(part, map.get("a"));
        assertRefused(() -> map.put("a", other));
        assertRefused(() -> map.replace("a", part, other));
        map.put("b", other);
        var list = narrow.list("l", Narrow.Parcel.class);
        assertRefused(() -> list.replaceAll(value -> other));
        assertRefused(() -> list.set(0, list.getFirst()));
        assertEquals(Optional.empty(), narrow.queue("q", Narrow.Parcel.class).poll(LIMIT));
        assertRefused(() ->
                narrow.priorityQueue("p", String.class, Narrow.Parcel.class).pollMin());

        assertEquals(
                parcel("a", "V"), wide.map("m", String.class, Wide.Parcel.class).get("a"));
        assertEquals(
                parcel("a", "V"),
                wide.queue("q", Wide.Parcel.class).poll(LIMIT).orElseThrow().value());
        assertEquals(1, wide.priorityQueue("p", String.class, Wide.Parcel.class).size());
    }

    @Test
    void thePollsOfAnOldBuildNeverDisplaceAnItemThatItCannotRead() {
        canary();
        var wide = shop.on("n1").collections().priorityQueue("p", String.class, Wide.Parcel.class);
        var narrow = shop.on("n2").collections().priorityQueue("p", String.class, Narrow.Parcel.class);
        wide.put("new", parcel("new", "V"), 1);
        assertRefused(narrow::pollMin);
        List<String> taken = new CopyOnWriteArrayList<>();
        AtomicBoolean done = new AtomicBoolean();
        shop.on("n2").node().host().start("poller", () -> {
            while (!done.get()) {
                try {
                    narrow.pollMin().ifPresent(item -> taken.add(item.key()));
                } catch (ServiceException refused) {
                    assertEquals("MUSTER-0971", refused.code());
                }
            }
        });
        List<String> readable = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            assertTrue(wide.remove("new").isPresent());
            readable.add("old" + i);
            wide.put(readable.getLast(), parcel("old", null), 5);
            wide.put("new", parcel("new", "first"), 1);
            wide.put("new", parcel("new", "V" + i), 1);
            assertEquals(Optional.of(parcel("new", "V" + i)), wide.find("new").map(item -> item.value()));
        }
        wide.remove("new");
        shop.cluster.sim().runUntil("an empty queue", LIMIT, () -> taken.size() >= readable.size());
        done.set(true);
        assertEquals(readable, taken);
    }

    @Test
    void aTransientMessageIsSkippedRatherThanDeliveredInPart() {
        canary();
        shop.on("n2")
                .topics()
                .transientTopic("t", Narrow.Parcel.class)
                .subscribe(message -> shop.effects.add(message.id()));
        shop.pass(1);
        var topic = shop.on("n1").topics().transientTopic("t", Wide.Parcel.class);
        topic.publish(parcel("a", "V"));
        topic.publish(parcel("b", null));
        shop.pass(2);
        assertEquals(List.of("b"), shop.effects);
    }

    @Test
    void aRemovedFieldIsDiscardedAsBefore() {
        shop = new Shop(1, WIDE, Map.of());
        shop.on("n1").collections().map("m", String.class, Wide.Parcel.class).put("a", parcel("a", "V"));
        shop.on("n1").jobs().of(Wide::send).enqueue("a", parcel("a", "V"), StartOptions.DEFAULT.withDelay(LIMIT));
        shop.deployAll(NARROW);
        shop.pass(30);
        assertEquals(List.of("job a NORMAL null"), shop.effects);
        var other = new Narrow.Parcel("b", Narrow.Speed.NORMAL);
        assertEquals(
                other,
                shop.on("n1")
                        .collections()
                        .map("m", String.class, Narrow.Parcel.class)
                        .computeIfPresent("a", (key, value) -> other));
    }

    @Test
    void aRollbackCompletesAndWhatItLeavesIsListedAndCanBeCancelled() {
        rolledOut(Map.of());
        var workflows = shop.on("n1").workflows();
        shop.on("n1")
                .jobs()
                .of(Wide::send)
                .enqueue("job", parcel("job", "V"), StartOptions.DEFAULT.withDelay(Duration.ofSeconds(20)));
        workflows.start(Wide.Survey.class, "type", "");
        workflows.start(Wide.Flow.class, "result", parcel("fetch", null));
        workflows.start(Wide.Flow.class, "steps", parcel("nap", null));
        shop.pass(3);
        shop.deployAll(NARROW);
        for (String key : List.of("result", "steps")) {
            shop.on("n1").workflows().execution("flow", key).signal("go", new Narrow.Parcel("s", Narrow.Speed.NORMAL));
        }
        shop.pass(50);
        shop.cluster
                .sim()
                .ids()
                .forEach(id ->
                        assertEquals(Optional.empty(), shop.on(id).workflows().unready()));
        assertEquals(4, shop.waiting(), shop.stalls().toString());

        for (String name : List.of("job:send/job", "survey/type", "flow/result", "flow/steps")) {
            assertTrue(shop.stalls().toString().contains("MUSTER-0970 workflow " + name), name + " " + shop.stalls());
            String[] parts = name.split("/", -1);
            shop.on("n1").workflows().execution(parts[0], parts[1]).cancel();
            shop.pass(3);
            assertEquals(WorkflowState.CANCELLED, info(parts[0], parts[1]).state(), name);
        }
        assertEquals(List.of("refund result", "refund steps"), shop.effects);
        shop.pass(5);
        assertEquals(List.of(), shop.stalls());
    }

    @Test
    void aCancellationWaitsWhileAMemberThatMayHaveTheCodeIsAway() {
        canary();
        shop.on("n1").workflows().start(Wide.Survey.class, "a", "");
        shop.cluster.sim().crash("n1");
        var run = shop.on("n2").workflows().execution("survey", "a");
        run.cancel();
        shop.pass(30);
        assertEquals(WorkflowState.RUNNING, run.describe().state());
    }

    @Test
    void aScheduleGoesOnWhenItsArgumentChangesAndChangesBack() {
        shop = new Shop(1, NARROW, Map.of());
        StoredSchedule often = StoredSchedule.every(Duration.ofSeconds(2));
        StartOptions late = StartOptions.DEFAULT.withDelay(Duration.ofSeconds(12));
        shop.on("n1").storedSchedules().put("d", often, shop.on("n1").jobs().of(Narrow::digest), "acme", late);
        shop.pass(3);
        shop.deployAll(WIDE);
        shop.on("n1").storedSchedules().put("d", often, shop.on("n1").jobs().of(Wide::digest), parcel("d", "V"), late);
        shop.pass(30);
        assertTrue(shop.effects.contains("digest V"), shop.effects.toString());

        shop.deployAll(NARROW);
        shop.on("n1")
                .storedSchedules()
                .put("d", often, shop.on("n1").jobs().of(Narrow::digest), "again", StartOptions.DEFAULT);
        shop.pass(45);
        assertTrue(Collections.frequency(shop.effects, "digest again") > 1, shop.effects.toString());
    }

    @Test
    void aScheduleStartsNothingWithAnArgumentThatNoLongerFits() {
        shop = new Shop(1, NARROW, Map.of());
        shop.on("n1")
                .storedSchedules()
                .put(
                        "d",
                        StoredSchedule.every(LIMIT),
                        shop.on("n1").jobs().of(Narrow::digest),
                        "acme",
                        StartOptions.DEFAULT);
        shop.deployAll(WIDE);
        shop.pass(45);
        assertTrue(
                shop.stalls().toString().contains("Store the schedule again"),
                shop.stalls().toString());
        shop.on("n1")
                .storedSchedules()
                .put(
                        "d",
                        StoredSchedule.every(LIMIT),
                        shop.on("n1").jobs().of(Wide::digest),
                        parcel("d", "V"),
                        StartOptions.DEFAULT);
        shop.pass(2);
        assertEquals(List.of("digest V"), shop.effects);
    }

    static long[] seeds() {
        return SeedRange.of(2, 20).toArray();
    }

    @Tag("deep")
    @ParameterizedTest
    @MethodSource("seeds")
    void noWorkLosesAFieldInRolloutsAndRollbacksWithFaults(long seed) {
        shop = new Shop(seed, NARROW, Map.of("muster.shards", "2"));
        SplittableRandom random = new SplittableRandom(seed);
        Set<String> expected = new TreeSet<>();
        for (int round = 0; round < 6; round++) {
            String node = "n" + (1 + random.nextInt(3));
            String id = "p" + round;
            shop.deploy(WIDE, node);
            send(node, parcel(id, "V"));
            shop.on(node).entities().of(Wide.Cart.class).ref(id).tell(cart -> cart.add(parcel(id, "V")));
            shop.on(node).topics().durable("parcels", Wide.Parcel.class).publish(parcel(id, "V"));
            expected.addAll(List.of("job " + id + " NORMAL V", "cart " + id + " V", "message " + id + " V"));
            String victim = "n" + (1 + random.nextInt(3));
            switch (random.nextInt(3)) {
                case 0 -> shop.cluster.sim().partition(victim);
                case 1 -> shop.cluster.sim().crash(victim);
                default -> shop.deploy(NARROW, node);
            }
            shop.pass(random.nextInt(1, 12));
            shop.cluster.sim().heal();
            if (!shop.cluster.sim().isRunning(victim)) {
                shop.cluster.sim().restart(victim);
            }
            shop.pass(4);
            shop.deploy(NARROW, "n" + (1 + random.nextInt(3)));
        }
        shop.deploy(WIDE, "n1");
        shop.pass(40);
        assertEquals(expected, new TreeSet<>(shop.effects));
    }
}
