package io.muster.service.entity;

import io.muster.Host;
import io.muster.service.Service;
import io.muster.service.ServiceCluster;
import io.muster.service.Services;
import io.muster.testing.SimNodes;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** An entity type for tests, on three simulated nodes, with a record of all runs of its methods. */
final class Accounts implements AutoCloseable {
    static final Duration SECOND = Duration.ofSeconds(1);

    interface Account {
        @Rpc(persisted = true)
        int add(String item) throws IOException;

        @Rpc(persisted = true)
        void pass(String to, String item);

        @Rpc(persisted = true)
        int addTo(String to, String item) throws IOException;

        @Rpc(persisted = true, sql = true)
        int book(String item) throws SQLException;

        @Rpc
        List<String> items();

        @Rpc
        String hop(List<String> path);

        @Rpc
        void nap(int seconds) throws InterruptedException;

        @Rpc(internal = true)
        String secret();

        @Rpc
        void saveAnyway();
    }

    interface Counting {
        @Rpc
        Stream<Integer> upTo(int end);
    }

    record Items(List<String> all) {}

    record Run(String node, String id, String item, int delivery, long token, Duration at) {}

    /** Runs inside a persisted method, after it has saved. */
    interface Hook {
        void on(Run run, Host host) throws InterruptedException;
    }

    final List<Run> runs = new CopyOnWriteArrayList<>();
    final AtomicInteger produced = new AtomicInteger();
    final Set<String> pinned = new HashSet<>();
    final ServiceCluster cluster;
    final SimNodes sim;
    volatile Hook hook = (run, host) -> {};

    Accounts(long seed, BiConsumer<Services, EntityType.Builder<Account>> settings, String... properties) {
        Map<String, String> all = new TreeMap<>(Map.of("muster.shards", "2"));
        for (int i = 0; i < properties.length; i += 2) {
            all.put(properties[i], properties[i + 1]);
        }
        cluster = new ServiceCluster(
                seed,
                all,
                services -> {
                    var type = EntityType.builder("account", Account.class, self -> new Entity(self, services));
                    settings.accept(services, type);
                    services.entities().register(type.build());
                },
                Service.ENTITIES);
        sim = cluster.sim();
        sim.runFor(SECOND.multipliedBy(3));
    }

    Accounts(long seed) {
        this(seed, (services, type) -> {});
    }

    Entities<Account> on(String node) {
        return cluster.on(node).entities().of(Account.class);
    }

    Account get(String id) {
        return on(cluster.other()).ref(id).timeout(SECOND.multipliedBy(20)).client();
    }

    String owner(String id) {
        return get(id).hop(List.of());
    }

    List<StoredMessage> messages(StoredMessage.State state) {
        return cluster.on(cluster.other()).entities().messages(state, "", 100);
    }

    long metric(String name) {
        return sim.ids().stream()
                .mapToLong(id -> sim.node(id).metrics().getOrDefault(name, 0L))
                .sum();
    }

    Counting counting() {
        return end -> IntStream.range(0, end).boxed().peek(number -> produced.incrementAndGet());
    }

    @Override
    public void close() {
        cluster.close();
    }

    private final class Entity implements Account {
        private final EntityContext self;
        private final Services services;
        private final Entities<Account> accounts;

        Entity(EntityContext self, Services services) {
            this.self = self;
            this.services = services;
            this.accounts = services.entities().of(Account.class);
        }

        private int ran(String item) {
            List<String> items = new ArrayList<>(items());
            items.add(item);
            self.save(new Items(items));
            Run run = new Run(services.node().id(), self.id(), item, self.delivery(), self.token(), sim.now());
            runs.add(run);
            try {
                hook.on(run, services.node().host());
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
            return items.size();
        }

        @Override
        public int add(String item) throws IOException {
            int size = ran(item);
            if (item.equals("declared")) {
                throw new IOException("refused");
            }
            return size;
        }

        @Override
        public void pass(String to, String item) {
            accounts.ref(to).tell(other -> other.add(item));
            ran("passed " + item);
        }

        @Override
        public int addTo(String to, String item) throws IOException {
            int size = accounts.get(to).add(item);
            ran("added " + item);
            return size;
        }

        @Override
        public int book(String item) throws SQLException {
            try (var insert = self.connection().prepareStatement("insert into ledger values (?)")) {
                insert.setString(1, item);
                insert.execute();
            }
            return ran(item);
        }

        @Override
        public List<String> items() {
            return self.state(Items.class).map(Items::all).orElse(List.of());
        }

        @Override
        public String hop(List<String> path) {
            if (path.size() == 1 && path.getFirst().equals("secret")) {
                return accounts.get("vault").secret();
            }
            return path.isEmpty()
                    ? services.node().id()
                    : accounts.get(path.getFirst()).hop(path.subList(1, path.size()));
        }

        @Override
        public void nap(int seconds) throws InterruptedException {
            services.node().host().sleep(Duration.ofSeconds(seconds));
        }

        @Override
        public String secret() {
            return "42";
        }

        @Override
        public void saveAnyway() {
            self.clear();
        }

        @OnIdle
        @SuppressWarnings("UnusedMethod") // called by reflection
        boolean mayGo() {
            return !pinned.contains(self.id());
        }
    }
}
