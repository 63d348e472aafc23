package io.muster.cdi.reset;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Host;
import io.muster.cdi.Cluster;
import io.muster.cdi.Leadership;
import io.muster.cdi.extension.MusterExtension;
import io.muster.service.collection.ReplicatedCollections;
import io.muster.service.job.Jobs;
import io.muster.service.topic.Topics;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.Workflows;
import io.muster.spi.Tracer;
import io.muster.testing.TestNode;
import io.muster.testing.host.Settings;
import io.muster.testing.process.Await;
import io.muster.testing.scale.Timeouts;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jboss.weld.junit5.EnableWeld;
import org.jboss.weld.junit5.WeldInitiator;
import org.jboss.weld.junit5.WeldSetup;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

@Tag("slow")
@EnableWeld
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TestNodeTest {
    private static final Duration LIMIT = Timeouts.seconds(20);

    /** Hides the system properties of this build, some of which would be unknown keys. */
    private final Settings settings =
            Settings.ofTest(Map.of("muster.node.port", "0", "muster.shutdown.grace", LIMIT.toSeconds() + "s"));

    @WeldSetup
    WeldInitiator weld = WeldInitiator.of(
            WeldInitiator.createWeld().addExtension(new MusterExtension()).addBeanClasses(Shop.BEANS));

    @Inject
    Shop.Stock stock;

    @Inject
    Shop.Setup setup;

    @Inject
    Shop.Holder holder;

    @Inject
    Shop.Workers workers;

    @Inject
    ReplicatedCollections collections;

    @Inject
    Topics topics;

    @Inject
    Jobs jobs;

    @Inject
    Workflows workflows;

    @Inject
    Cluster cluster;

    @Inject
    Host host;

    @AfterAll
    void restore() {
        settings.close();
    }

    private String seen() throws InterruptedException {
        return workers.seen.poll(Timeouts.scale(20), TimeUnit.SECONDS);
    }

    @Test
    void theStateIsThatAfterTheStart() {
        stock.add(5);
        setup.prices.put("tea", 0);
        setup.prices.put("milk", 2);
        setup.cached = 0;

        TestNode.reset();

        assertEquals(111, stock.level());
        assertEquals(Map.of("tea", 111), Map.copyOf(setup.prices));
        assertEquals(111, setup.cached, "a cache has the writes of the start, which publish nothing");
        assertEquals(1, setup.starts);
    }

    @Test
    void keptHandlesReachTheNewServices() throws Exception {
        for (String round : List.of("first", "second")) {
            TestNode.reset();

            assertTrue(cluster.groups().stream()
                    .allMatch(group ->
                            weld.select(Leadership.class).get().of(group).isLeader()));
            assertNull(holder.visits.put(round, 1));
            assertEquals(Set.of(round), Set.copyOf(holder.visitors));
            assertTrue(holder.lock.tryAcquire().isPresent());
            assertEquals(5, holder.account.deposit(5));
            holder.mail.enqueue("key", round, StartOptions.DEFAULT).join(LIMIT);
            assertEquals(round, seen());
            assertEquals("fake " + round, workflows.execute(Shop.Order.class, "key", round, LIMIT));
            host.start("task", () -> workers.seen.add("task"));
            assertEquals("task", seen());
        }
    }

    @Test
    void backgroundWorkStartsAgainOnce() throws Exception {
        for (String round : List.of("first", "second")) {
            TestNode.reset();

            topics.durable("news", String.class).publish(round);
            assertEquals(round, seen());
            stock.order(round);
            assertEquals(round, seen());
            holder.producer.send("flash", LIMIT);
            assertEquals("flash", seen());
            Await.until("a scheduled run", LIMIT, () -> workers.ticks.get() > 0);
            Await.until(
                    "one singleton", LIMIT, () -> collections.counter("keepers").get() == 1);
            assertNull(workers.seen.poll());
        }
    }

    @Test
    void aBeansWatchLastsUntilItIsClosedAndATestsWatchEnds() throws Exception {
        List<Object> ofTest = new CopyOnWriteArrayList<>();
        var _ = holder.visits.watch(ofTest::add);
        TestNode.reset();
        holder.visits.put("ann", 1);
        Await.until("the change", LIMIT, () -> holder.changes.toString().contains("ann"));

        holder.watch.close();
        TestNode.reset();
        holder.visits.put("bob", 1);
        Await.until("two scheduled runs", LIMIT, () -> workers.ticks.get() > 1);

        assertFalse(holder.changes.toString().contains("bob"));
        assertFalse(ofTest.toString().contains("ann"));
    }

    @Test
    void runningWorkGetsNoGracePeriod() throws Exception {
        jobs.enqueue(Shop.Workers::hang, "running");
        assertEquals("running", seen());
        long start = System.nanoTime();

        TestNode.reset();

        Duration took = Duration.ofNanos(System.nanoTime() - start);
        assertTrue(took.compareTo(LIMIT) < 0, took::toString);
    }

    @Test
    void exportersAndMetricsOfTheApplicationRemain() {
        AtomicInteger samples = new AtomicInteger();
        cluster.telemetry().export(Tracer.NONE, (name, micros) -> samples.incrementAndGet());
        cluster.telemetry().counter("sales_total").add(3);

        TestNode.reset();
        samples.set(0);
        stock.add(1);

        assertEquals(3, cluster.metrics().get("sales_total"));
        Await.until("a latency", LIMIT, () -> samples.get() > 0);
    }

    /** Prints the figure of the manual. */
    @Test
    @Tag("deep")
    void manyResetsLeaveNoNodeBehind() throws Exception {
        long before = nodeThreads();
        long[] millis = new long[21];
        for (int i = 0; i < millis.length; i++) {
            long start = System.nanoTime();
            TestNode.reset();
            assertEquals(112, stock.add(1));
            holder.mail.enqueue("ann").join(LIMIT);
            millis[i] = (System.nanoTime() - start) / 1_000_000;
            assertEquals("ann", seen());
        }
        Arrays.sort(millis);
        System.out.println("milliseconds for a reset, a write and a job: " + Arrays.toString(millis));
        Await.until("the old threads have ended", LIMIT, () -> nodeThreads() <= before);
    }

    private static long nodeThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().matches("muster-(loop|log|apply|lease|bg|snapshot).*"))
                .count();
    }
}
