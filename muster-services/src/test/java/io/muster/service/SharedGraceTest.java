package io.muster.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.entity.EntityType;
import io.muster.service.entity.Rpc;
import io.muster.service.job.JobOptions;
import io.muster.testing.SimNodes;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the duration of an orderly stop in virtual time. {@code OrderlyStopTest} covers its order in a container. */
@Tag("slow")
class SharedGraceTest {
    private static final Duration GRACE = Duration.ofSeconds(10);
    private static final Set<String> ALL = Set.of("job", "entity", "consumer", "subscriber", "singleton");

    private final Set<String> started = new TreeSet<>();

    interface Oven {
        @Rpc(persisted = true)
        void heat() throws InterruptedException;
    }

    public class Work {
        private final Services on;

        Work(Services on) {
            this.on = on;
        }

        public void run(String name) throws InterruptedException {
            if (on.node().id().equals("n1")) {
                started.add(name);
            }
            on.node().host().sleep(GRACE.multipliedBy(20));
        }
    }

    private void register(Services on) {
        Work work = new Work(on);
        on.jobs().register(work, "run", JobOptions.DEFAULT.withName("job"));
        on.entities()
                .register(EntityType.builder("oven", Oven.class, self -> (Oven) () -> work.run("entity"))
                        .build());
        if (on.node().id().equals("n1")) {
            on.singletons().register("janitor", context -> work.run("singleton"));
            var _ = on.topics().durable("orders", String.class).consume("audit", message -> work.run("consumer"));
            var _ = on.topics().transientTopic("news", String.class).subscribe(message -> work.run("subscriber"));
        }
    }

    @Test
    void allServicesShareOneGracePeriod() {
        Map<String, String> keys = Map.of("muster.shards", "1", "muster.shutdown.grace", GRACE.toSeconds() + "s");
        try (ServiceCluster cluster = new ServiceCluster(
                1, keys, this::register, Service.WORKFLOWS, Service.ENTITIES, Service.TOPICS, Service.LOCKS)) {
            SimNodes sim = cluster.sim();
            Services n1 = cluster.on("n1");
            sim.runFor(GRACE);
            n1.node().administration().transfer("muster-shard-0", "n1", GRACE);
            n1.jobs().enqueue(Work::run, "job");
            n1.entities().of(Oven.class).ref("o").tell(Oven::heat);
            n1.topics().durable("orders", String.class).publish("m");
            n1.topics().transientTopic("news", String.class).publish("m");
            sim.runFor(Duration.ofSeconds(3));
            assertEquals(ALL, started);

            Duration before = sim.now();
            // A container drains before the application's shutdown code, and closes after it.
            n1.drain();
            sim.stop("n1");

            Duration took = sim.now().minus(before);
            assertTrue(took.compareTo(GRACE) >= 0 && took.compareTo(GRACE.plusSeconds(3)) < 0, took::toString);
        }
    }
}
