package io.muster.service.deployment;

import io.muster.service.Service;
import io.muster.service.ServiceCluster;
import io.muster.service.Services;
import io.muster.service.entity.EntityContext;
import io.muster.service.entity.EntityType;
import io.muster.service.entity.Rpc;
import io.muster.service.job.JobOptions;
import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowOptions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** A cluster whose nodes each run one of two builds. Only the wide build knows vouchers and overnight parcels. */
@SuppressWarnings("SameNameButDifferent") // the builds have classes of the same names
final class Shop implements AutoCloseable {

    enum Build {
        NARROW,
        WIDE
    }

    final List<String> effects = new CopyOnWriteArrayList<>();
    final ServiceCluster cluster;
    private final Map<String, Build> builds = new TreeMap<>();

    interface Till {
        void refund(String id);
    }

    record Narrow(List<String> effects) {
        enum Speed {
            NORMAL
        }

        record Parcel(String id, Speed speed) {}

        record Basket(int items) {}

        interface Depot {
            Parcel fetch(String id);
        }

        interface Cart {
            @Rpc(persisted = true)
            void add(Parcel parcel);
        }

        record StoredCart(EntityContext self, List<String> effects) implements Cart {
            @Override
            public void add(Parcel parcel) {
                if (parcel.id().equals("announced")) {
                    effects.add("announcement");
                }
                self.save(new Basket(self.state(Basket.class).map(Basket::items).orElse(0) + 1));
                effects.add("cart " + parcel.id() + " null");
            }
        }

        record Flow(Depot depot, Till till) implements WorkflowCode<Parcel, String> {
            @Override
            public String run(Parcel parcel, WorkflowContext wf) {
                wf.compensate(() -> till.refund(wf.key()));
                if (parcel.id().equals("fetch")) {
                    depot.fetch("stock");
                }
                wf.receive("go", Parcel.class);
                return "narrow";
            }
        }

        public void send(Parcel parcel) {
            effects.add("job " + parcel.id() + " " + parcel.speed() + " null");
        }

        public void digest(String tenant) {
            effects.add("digest " + tenant);
        }
    }

    record Wide(List<String> effects) {
        enum Speed {
            NORMAL,
            OVERNIGHT
        }

        record Parcel(String id, Speed speed, @Nullable String voucher) {}

        record Basket(int items, @Nullable String voucher) {}

        record Recall(String reason) {}

        interface Depot {
            Parcel fetch(String id);
        }

        interface Cart {
            @Rpc(persisted = true)
            void add(Parcel parcel);
        }

        record StoredCart(EntityContext self, List<String> effects) implements Cart {
            @Override
            public void add(Parcel parcel) {
                Basket old = self.state(Basket.class).orElse(new Basket(0, parcel.voucher()));
                self.save(new Basket(old.items() + 1, old.voucher()));
                effects.add("cart " + parcel.id() + " " + old.voucher());
            }
        }

        record Flow(Depot depot, Till till) implements WorkflowCode<Parcel, String> {
            @Override
            public String run(Parcel parcel, WorkflowContext wf) {
                wf.compensate(() -> till.refund(wf.key()));
                Parcel used = parcel.id().equals("fetch") ? depot.fetch("stock") : parcel;
                if (parcel.id().equals("nap")) {
                    wf.sleep(Duration.ofSeconds(1));
                }
                if (parcel.id().equals("recall")) {
                    return wf.receive("go", Recall.class).reason();
                }
                return used.voucher() + " " + wf.receive("go", Parcel.class).voucher();
            }
        }

        static final class Survey implements WorkflowCode<String, String> {
            @Override
            public String run(String input, WorkflowContext wf) {
                return wf.receive("go", String.class);
            }
        }

        static Parcel parcel(String id, @Nullable String voucher) {
            return new Parcel(id, Speed.NORMAL, voucher);
        }

        public void send(Parcel parcel) {
            effects.add("job " + parcel.id() + " " + parcel.speed() + " " + parcel.voucher());
        }

        public void digest(Parcel parcel) {
            effects.add("digest " + parcel.voucher());
        }
    }

    Shop(long seed, Build first, Map<String, String> properties) {
        Map<String, String> all = new TreeMap<>(Map.of("muster.shards", "1", "muster.shard.rebalance-delay", "2s"));
        all.putAll(properties);
        cluster = new ServiceCluster(
                seed,
                all,
                services ->
                        install(services, builds.computeIfAbsent(services.node().id(), id -> first)),
                Service.WORKFLOWS,
                Service.ENTITIES,
                Service.TOPICS,
                Service.COLLECTIONS);
        pass(5);
    }

    private void install(Services services, Build build) {
        var registry = services.workflowRegistry();
        Till till = registry.activities(Till.class, id -> effects.add("refund " + id), name -> ActivityOptions.DEFAULT);
        Object jobs = build == Build.WIDE ? new Wide(effects) : new Narrow(effects);
        services.jobs().register(jobs, "send", JobOptions.DEFAULT.withName("send"));
        services.jobs().register(jobs, "digest", JobOptions.DEFAULT.withName("digest"));
        if (build == Build.WIDE) {
            var depot =
                    registry.activities(Wide.Depot.class, id -> Wide.parcel(id, "R"), name -> ActivityOptions.DEFAULT);
            registry.register(Wide.Flow.class, WorkflowOptions.named("flow"), () -> new Wide.Flow(depot, till));
            registry.register(Wide.Survey.class, WorkflowOptions.named("survey"), Wide.Survey::new);
            services.entities()
                    .register(EntityType.builder("cart", Wide.Cart.class, self -> new Wide.StoredCart(self, effects))
                            .build());
            services.topics()
                    .durable("parcels", Wide.Parcel.class)
                    .consume(
                            "reader",
                            message -> effects.add("message " + message.value().id() + " "
                                    + message.value().voucher()));
        } else {
            var depot = registry.activities(
                    Narrow.Depot.class,
                    id -> new Narrow.Parcel(id, Narrow.Speed.NORMAL),
                    name -> ActivityOptions.DEFAULT);
            registry.register(Narrow.Flow.class, WorkflowOptions.named("flow"), () -> new Narrow.Flow(depot, till));
            services.entities()
                    .register(
                            EntityType.builder("cart", Narrow.Cart.class, self -> new Narrow.StoredCart(self, effects))
                                    .build());
            services.topics()
                    .durable("parcels", Narrow.Parcel.class)
                    .consume(
                            "reader",
                            message -> effects.add("message " + message.value().id() + " null"));
        }
    }

    /** Restarts nodes with a build, one after the other. */
    void deploy(Build build, String... nodes) {
        for (String node : nodes) {
            cluster.sim().stop(node);
            builds.put(node, build);
            cluster.sim().restart(node);
            pass(3);
        }
    }

    void deployAll(Build build) {
        deploy(build, "n1", "n2", "n3");
    }

    Services on(String node) {
        return cluster.on(node);
    }

    void pass(int seconds) {
        cluster.sim().runFor(Duration.ofSeconds(seconds));
    }

    List<String> stalls() {
        return cluster.sim().ids().stream()
                .flatMap(id -> on(id).stalls().stream())
                .toList();
    }

    long waiting() {
        return cluster.sim().ids().stream()
                .mapToLong(id -> on(id).node().metrics().getOrDefault("muster_work_awaiting_code", 0L))
                .sum();
    }

    @Override
    public void close() {
        cluster.close();
    }
}
