package io.muster.cdi.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Administration;
import io.muster.ApplyContext;
import io.muster.ClusterEvent;
import io.muster.ClusterStatus;
import io.muster.Conditions;
import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.StateMachine;
import io.muster.cdi.Cluster;
import io.muster.cdi.Container;
import io.muster.cdi.Leadership;
import io.muster.spi.Telemetry;
import io.muster.testing.proxy.FreePort;
import io.muster.testing.scale.Timeouts;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.BeforeDestroyed;
import jakarta.enterprise.context.Initialized;
import jakarta.enterprise.event.Event;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.interceptor.Interceptor;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.eclipse.microprofile.metrics.Counter;
import org.eclipse.microprofile.metrics.Gauge;
import org.eclipse.microprofile.metrics.Metadata;
import org.eclipse.microprofile.metrics.MetricID;
import org.eclipse.microprofile.metrics.MetricRegistry;
import org.eclipse.microprofile.metrics.Tag;
import org.jboss.weld.environment.se.Weld;
import org.jboss.weld.environment.se.WeldContainer;
import org.junit.jupiter.api.Test;

@org.junit.jupiter.api.Tag("slow")
class NodeGaugesTest {
    private static final Duration TIMEOUT = Timeouts.seconds(30);

    /** What a runtime would show of one application, and what the application hears. */
    @ApplicationScoped
    public static class Page {
        private final Map<MetricID, Gauge<Number>> gauges = new ConcurrentSkipListMap<>();
        private final Map<MetricID, Counter> counters = new ConcurrentSkipListMap<>();
        private final BlockingQueue<ClusterEvent> heard = new LinkedBlockingQueue<>();

        @Inject
        Event<ClusterEvent> events;

        private boolean asked;
        private boolean askedEarly;

        /** A node that has started tells of members before its application has begun, and Helidon breaks then. */
        void early(
                @Observes @Priority(Interceptor.Priority.LIBRARY_BEFORE + 5) @Initialized(ApplicationScoped.class)
                        Object event) {
            events.fire(new ClusterEvent.MemberJoined("default", 1, "n9"));
            askedEarly = asked;
        }

        boolean wasAskedEarly() {
            return askedEarly;
        }

        /** The part of a registry that gauges need. */
        @Produces
        MetricRegistry registry() {
            asked = true;
            return (MetricRegistry) Proxy.newProxyInstance(
                    MetricRegistry.class.getClassLoader(),
                    new Class<?>[] {MetricRegistry.class},
                    (self, method, given) -> switch (method.getName()) {
                        case "gauge" -> add((Metadata) given[0], given[1], (Function<?, ?>) given[2], (Tag[]) given[3]);
                        case "counter" ->
                            counters.computeIfAbsent(
                                    new MetricID(((Metadata) given[0]).getName(), (Tag[]) given[1]), id -> new Count());
                        case "remove" ->
                            gauges.remove((MetricID) given[0]) != null || counters.remove((MetricID) given[0]) != null;
                        default -> throw new UnsupportedOperationException(method.toString());
                    });
        }

        @SuppressWarnings("unchecked") // the registry has declared it
        private Object add(Metadata metadata, Object from, Function<?, ?> value, Tag... tags) {
            Gauge<Number> gauge = () -> ((Function<Object, Number>) value).apply(from);
            assertEquals(null, gauges.put(new MetricID(metadata.getName(), tags), gauge), "registered twice");
            return gauge;
        }

        void hear(@Observes ClusterEvent event) {
            heard.add(event);
        }

        /** The node may still have something to tell while the application ends. */
        void late(@Observes @Priority(10_000) @BeforeDestroyed(ApplicationScoped.class) Object event) {
            events.fire(new ClusterEvent.GroupBegun("late", 1, "n1", "till"));
        }

        Map<MetricID, Counter> counters() {
            return counters;
        }

        Map<MetricID, Gauge<Number>> gauges() {
            return gauges;
        }

        void awaits(Class<? extends ClusterEvent> type) throws InterruptedException {
            ClusterEvent event;
            do {
                event = heard.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
                assertTrue(event != null, () -> "no " + type);
            } while (!type.isInstance(event));
        }
    }

    private static final class Count implements Counter {
        private final AtomicLong count = new AtomicLong();

        @Override
        public void inc() {
            inc(1);
        }

        @Override
        public void inc(long amount) {
            count.addAndGet(amount);
        }

        @Override
        public long getCount() {
            return count.get();
        }
    }

    private static Number value(Map<MetricID, Gauge<Number>> gauges, MetricID of) {
        return Objects.requireNonNull(gauges.get(of)).getValue();
    }

    private static MetricID term(String group) {
        return new MetricID("muster_raft_term", new Tag("group", group));
    }

    @Test
    void aNodeThatHasToFindItsClusterHasGaugesOnceItHas() throws Exception {
        Map<MetricID, Gauge<Number>> gauges;
        try (FreePort here = FreePort.lease();
                FreePort there = FreePort.lease();
                Container first = founder("n1", here, here, there)) {
            Page page = first.get(Page.class);
            gauges = page.gauges();
            assertFalse(gauges.containsKey(term("default")), "nobody has answered");
            assertFalse(page.wasAskedEarly());
            try (Container other = founder("n2", there, here, there)) {
                page.awaits(ClusterEvent.NodeBegun.class);
                assertTrue(gauges.containsKey(term("default")), gauges::toString);
                assertEquals(
                        other.get(Leadership.class).awaitLeader(TIMEOUT),
                        first.get(Leadership.class).awaitLeader(TIMEOUT));
                assertTrue(value(gauges, term("default")).longValue() > 0);
            }
        }
        assertEquals(Map.of(), gauges, "nothing is left behind");
    }

    private static Container founder(String id, FreePort port, FreePort... all) {
        String peers =
                Arrays.stream(all).map(each -> "127.0.0.1:" + each.number()).collect(Collectors.joining(","));
        return Container.with(
                Map.of("muster.node.id", id, "muster.node.port", String.valueOf(port.number()), "muster.peers", peers),
                Page.class);
    }

    /** A node with groups that come and go. */
    @ApplicationScoped
    public static class Tenants implements Cluster {
        @Inject
        Event<ClusterEvent> events;

        private final MusterNode node = MusterNode.builder()
                .preset(Preset.TESTING)
                .nodeId("n1")
                .port(0)
                .memory()
                .kind("till", Till::new)
                .start();

        private final ThreadLocal<Integer> collections = ThreadLocal.withInitial(() -> 0);

        int collectionsOnThisThread() {
            return collections.get();
        }

        /** Counts. */
        static final class Till implements StateMachine<Long, Long> {
            private long cents;

            @Override
            public Long apply(Long paid, ApplyContext context) {
                cents += paid;
                return cents;
            }
        }

        @PostConstruct
        void listen() {
            node.listen(events::fire);
        }

        @PreDestroy
        void close() {
            node.close();
        }

        @Override
        public String self() {
            return node.id();
        }

        @Override
        public List<String> groups() {
            return node.groups();
        }

        @Override
        public ClusterStatus status() {
            return node.status();
        }

        @Override
        public ClusterStatus status(String group) {
            return node.status(group);
        }

        @Override
        public ClusterStatus glance() {
            return node.glance(MusterNode.DEFAULT_GROUP);
        }

        @Override
        public ClusterStatus glance(String group) {
            return node.glance(group);
        }

        @Override
        public Telemetry telemetry() {
            return node.telemetry();
        }

        @Override
        public Map<String, List<String>> claims(String nodeId) {
            return node.claims(nodeId);
        }

        @Override
        public Conditions when(String group) {
            return node.when(group);
        }

        @Override
        public SortedMap<String, Long> metrics() {
            collections.set(collections.get() + 1);
            return node.metrics();
        }

        @Override
        public Administration administration() {
            return node.administration();
        }
    }

    @Test
    void gaugesOfAGroupComeAndGoWithIt() throws Exception {
        Map<MetricID, Gauge<Number>> gauges;
        try (WeldContainer application = new Weld("tenants")
                .disableDiscovery()
                .addBeanClasses(NodeGauges.class, Page.class, Tenants.class)
                .initialize()) {
            Page page = application.select(Page.class).get();
            gauges = page.gauges();
            assertTrue(gauges.containsKey(term("default")), gauges::toString);
            int before = gauges.size();

            Administration administration =
                    application.select(Cluster.class).get().administration();
            administration.createGroup("tenant-7", "till", TIMEOUT);
            page.awaits(ClusterEvent.GroupBegun.class);
            assertTrue(gauges.containsKey(term("tenant-7")), gauges::toString);

            administration.deleteGroup("tenant-7", TIMEOUT);
            page.awaits(ClusterEvent.GroupDeleted.class);
            assertFalse(gauges.containsKey(term("tenant-7")), gauges::toString);
            assertEquals(before, gauges.size());
            assertTrue(value(gauges, term("default")).longValue() >= 0);
        }
        assertEquals(Map.of(), gauges, "nothing is left behind, whatever comes late");
    }

    @Test
    void aScrapeCollectsOnceAndCountersAreCounters() {
        try (WeldContainer application = new Weld("scrape")
                .disableDiscovery()
                .addBeanClasses(NodeGauges.class, Page.class, Tenants.class)
                .initialize()) {
            Page page = application.select(Page.class).get();
            Tenants tenants = application.select(Tenants.class).get();
            tenants.administration().createGroup("tenant-7", "till", TIMEOUT);
            int before = tenants.collectionsOnThisThread();
            page.gauges().values().forEach(Gauge::getValue);
            assertEquals(before + 1, tenants.collectionsOnThisThread());
            // The catalog's own writes count too, and may still be under way.
            long applied = page.counters()
                    .get(new MetricID("muster_raft_proposals_total", new Tag("outcome", "applied")))
                    .getCount();
            assertTrue(applied >= 1
                    && applied <= tenants.metrics().get("muster_raft_proposals_total{outcome=\"applied\"}"));
            assertTrue(
                    page.gauges().keySet().stream().noneMatch(id -> id.getName().endsWith("_total")));
        }
    }
}
