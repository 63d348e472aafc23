package io.muster.service.sharding.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ClusterStatus;
import io.muster.Host;
import io.muster.MusterConfig;
import io.muster.MusterException;
import io.muster.MusterNode;
import io.muster.Outcome;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.service.entity.Entities;
import io.muster.service.entity.EntityContext;
import io.muster.service.entity.EntityType;
import io.muster.service.entity.Rpc;
import io.muster.service.sharding.NodeShards;
import io.muster.service.sharding.PlacementStatus;
import io.muster.service.sharding.ShardReplicas;
import io.muster.spi.CommandHandler;
import io.muster.testing.SimNodes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Simulated nodes with placement, an entity that saves a list, and callers that record what was acknowledged. */
public final class PlacedCluster implements AutoCloseable {
    static final Duration SECOND = Duration.ofSeconds(1);
    static final Duration TIMEOUT = Duration.ofMinutes(5);

    public interface Ledger {
        @Rpc(persisted = true)
        int add(String item);

        @Rpc(persisted = true)
        void pass(String to, String item);

        @Rpc(persisted = true)
        void fail(String text);

        @Rpc
        List<String> items();

        @Rpc
        Stream<Integer> upTo(int end);
    }

    record Items(List<String> all) {}

    private record Book(EntityContext self, Entities<Ledger> others) implements Ledger {
        @Override
        public int add(String item) {
            self.save(new Items(Stream.concat(items().stream(), Stream.of(item)).toList()));
            return items().size();
        }

        @Override
        public void pass(String to, String item) {
            others.ref(to).tell(other -> other.add(item));
        }

        @Override
        public void fail(String text) {
            throw new IllegalStateException("refused");
        }

        @Override
        public List<String> items() {
            return self.state(Items.class).map(Items::all).orElse(List.of());
        }

        @Override
        public Stream<Integer> upTo(int end) {
            return IntStream.range(0, end).boxed();
        }
    }

    public final SimNodes sim;
    /** The keys of single nodes, read at each start. */
    final Map<String, Map<String, String>> keys = new TreeMap<>();

    final Set<String> attempted = new TreeSet<>();
    final Set<String> acknowledged = new TreeSet<>();
    final List<MusterException> failures = new ArrayList<>();
    private final Map<String, Services> services = new TreeMap<>();
    private int ledgers;
    private boolean loading;
    private int calls;

    /** Starts the founders of some nodes. Zones go round in threes. */
    public PlacedCluster(long seed, int nodes, int founders, Consumer<Services> onStart, String... properties) {
        Map<String, String> all = new TreeMap<>(Map.of(
                "muster.election-timeout", "1s",
                "muster.heartbeat-interval", "250ms",
                "muster.write.timeout", "10s",
                "muster.placement.enabled", "true"));
        for (int i = 0; i < properties.length; i += 2) {
            all.put(properties[i], properties[i + 1]);
        }
        MusterConfig config = MusterConfig.read(all::get, all.keySet()).orThrow();
        SimNodes.Builder builder = SimNodes.builder(seed)
                .nodes(nodes)
                .founders(founders)
                .properties(id -> {
                    Map<String, String> own = new TreeMap<>(keys.getOrDefault(id, Map.of()));
                    own.putIfAbsent("muster.node.labels", "zone-" + (Integer.parseInt(id.substring(1)) - 1) % 3);
                    return own;
                })
                .groups(id -> {
                    services.put(
                            id,
                            Services.prepare(
                                    config, retires(id) ? List.of() : List.of(Service.ENTITIES, Service.WORKFLOWS)));
                    Map<String, CommandHandler> handlers = new LinkedHashMap<>();
                    handlers.put(MusterNode.DEFAULT_GROUP, CommandHandler.NONE);
                    handlers.putAll(on(id).handlers());
                    return handlers;
                })
                .onStart(node -> {
                    on(node.id()).attach(node);
                    if (retires(node.id())) {
                        return;
                    }
                    register(on(node.id()));
                    onStart.accept(on(node.id()));
                    if (loading) {
                        startCaller(node.id());
                    }
                })
                .beforeStop(node -> on(node.id()).close());
        all.forEach(builder::property);
        sim = builder.start();
        sim.runFor(SECOND.multipliedBy(3));
    }

    PlacedCluster(long seed, int nodes, int founders, String... properties) {
        this(seed, nodes, founders, services -> {}, properties);
    }

    private boolean retires(String node) {
        return keys.getOrDefault(node, Map.of()).containsKey("muster.groups.retired");
    }

    static Entities<Ledger> register(Services services) {
        return services.entities()
                .register(EntityType.<Ledger>builder(
                                "ledger",
                                Ledger.class,
                                self -> new Book(self, services.entities().of(Ledger.class)))
                        .build());
    }

    public Services on(String node) {
        return services.get(node);
    }

    Entities<Ledger> ledgers(String node) {
        return on(node).entities().of(Ledger.class);
    }

    List<String> running() {
        return sim.ids().stream().filter(sim::isRunning).toList();
    }

    PlacementStatus status() {
        return on(running().getFirst()).sharding().placement();
    }

    long metric(String node, String prefix) {
        return sim.node(node).metrics().entrySet().stream()
                .filter(metric -> metric.getKey().startsWith(prefix))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    PlacementStatus await(String what, Predicate<PlacementStatus> condition) {
        Duration end = sim.now().plus(TIMEOUT);
        PlacementStatus status = status();
        while (!condition.test(status)) {
            assertTrue(sim.now().compareTo(end) < 0, "waited for " + what + ": " + status);
            sim.runFor(SECOND);
            status = status();
        }
        return status;
    }

    /** Waits until nothing moves, the running nodes are members, and they have dropped what they do not hold. */
    public PlacementStatus settle() {
        return await(
                "a settled placement",
                status -> status.settled()
                        && status.nodes().stream().map(NodeShards::id).toList().containsAll(running())
                        && running().stream()
                                .allMatch(node -> status.shards().stream().allMatch(shard -> matches(node, shard))));
    }

    private boolean matches(String node, ShardReplicas shard) {
        ClusterStatus local = sim.node(node).glance(shard.name());
        return local.ready()
                && (shard.replicas().contains(node)
                        ? sim.node(node).group(shard.name()).isLocal()
                        : local.lastIndex() == 0 && local.snapshotIndex() == 0 && local.appliedIndex() == 0);
    }

    /** Makes every node, also one that starts later, add and pass items among so many ledgers. */
    void startLoad(int count) {
        ledgers = count;
        loading = true;
        running().forEach(this::startCaller);
    }

    private void startCaller(String node) {
        Host host = sim.node(node).host();
        Entities<Ledger> all = ledgers(node);
        MusterNode own = sim.node(node);
        host.start("caller", () -> {
            try {
                // Like a load balancer, it sends nothing to a node that has not joined yet.
                while (!own.glance(MusterNode.DEFAULT_GROUP).ready()) {
                    host.sleep(SECOND);
                }
                while (loading) {
                    call(all, ++calls);
                    host.sleep(Duration.ofMillis(250));
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    /** No call has a key or is repeated, so a doubled item is the cluster's fault. */
    private void call(Entities<Ledger> all, int number) {
        String item = "item-" + number;
        Ledger ledger = all.get("l" + number % ledgers);
        attempted.add(item);
        try {
            if (number % 3 == 0) {
                ledger.pass("l" + number / 3 % ledgers, item);
            } else {
                ledger.add(item);
            }
            acknowledged.add(item);
        } catch (MusterException e) {
            failures.add(e);
            if (e.outcome() == Outcome.DEFINITE) {
                attempted.remove(item);
            }
        }
    }

    /** Ends the load, and checks that each acknowledged item is stored once and each refused one never. */
    void checkLoad() {
        loading = false;
        sim.runFor(SECOND.multipliedBy(12));
        List<String> stored = stored(ledgers(running().getLast()));
        assertEquals(stored.size(), new TreeSet<>(stored).size(), "an item is doubled");
        Set<String> lost = new TreeSet<>(acknowledged);
        stored.forEach(lost::remove);
        assertEquals(Set.of(), lost);
        assertTrue(attempted.containsAll(stored), "a refused item is stored");
        assertTrue(
                acknowledged.size() > 10 * failures.size(),
                acknowledged.size() + " acknowledged, " + failures.size() + " failed");
    }

    List<String> stored(Entities<Ledger> all) {
        return IntStream.range(0, ledgers)
                .mapToObj(id -> all.get("l" + id).items())
                .flatMap(List::stream)
                .toList();
    }

    @Override
    public void close() {
        sim.close();
    }
}
