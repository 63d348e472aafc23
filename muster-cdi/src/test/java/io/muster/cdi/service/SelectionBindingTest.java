package io.muster.cdi.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.cdi.Cluster;
import io.muster.cdi.ClusterEntity;
import io.muster.cdi.Container;
import io.muster.cdi.TopicConsumer;
import io.muster.service.entity.ClusterEntities;
import io.muster.service.entity.Entities;
import io.muster.service.entity.EntityContext;
import io.muster.service.entity.EntityTypeRegistered;
import io.muster.service.entity.Rpc;
import io.muster.service.entity.ShardGroupResolver;
import io.muster.service.topic.Topics;
import io.muster.testing.Sim;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The beans and attributes that select the nodes of entities and of transient messages. */
@Tag("slow")
final class SelectionBindingTest {
    public interface Tenant {
        @Rpc
        String shard();
    }

    @ClusterEntity(name = "Tenant")
    static class TenantEntity implements Tenant {
        @Inject
        EntityContext context;

        @Override
        public String shard() {
            return context.shard();
        }
    }

    @ApplicationScoped
    static class Regions implements ShardGroupResolver {
        private final List<String> registered = new CopyOnWriteArrayList<>();

        @Override
        public Optional<String> shardGroup(String type, String id) {
            return Optional.of("eu").filter(id::startsWith);
        }

        void onRegistration(@Observes EntityTypeRegistered event) {
            registered.add(event.type().name() + " " + event.type().mailbox());
        }

        List<String> registered() {
            return registered;
        }
    }

    @ApplicationScoped
    static class Screen {
        private final List<String> frames = new CopyOnWriteArrayList<>();

        @TopicConsumer(topic = "frames", durable = false, labels = "camera", maxRoundTrip = "1s")
        void show(String frame) {
            frames.add(frame);
        }

        List<String> frames() {
            return frames;
        }
    }

    @Test
    void aResolverBeanAndAVariableConfigureAnEntity() {
        Map<String, String> keys = Map.of(
                "muster.shards",
                "1",
                "muster.shard-group.eu.shards",
                "1",
                "muster.entity.tenant.mailbox",
                "7",
                "MUSTER_ENTITY_TENANT_MAILBOX",
                "7");
        try (Container container = Container.with(keys, TenantEntity.class, Regions.class)) {
            Entities<Tenant> tenants = container.get(ClusterEntities.class).of(Tenant.class);
            assertEquals("muster-shard-eu-0", tenants.get("eu-1").shard());
            assertEquals("muster-shard-0", tenants.get("us-1").shard());
            assertEquals(List.of("Tenant 7"), container.get(Regions.class).registered());
        }
    }

    @Test
    void aConsumerGetsOnlyTheMessagesOfLabelledNodes() {
        try (Sim sim = Sim.open(1, 3, Screen.class)) {
            sim.bean("n2", Cluster.class).administration().setLabels(List.of("camera"));
            sim.advance(Duration.ofSeconds(2));
            for (String node : List.of("n1", "n2", "n3")) {
                sim.bean(node, Topics.class)
                        .transientTopic("frames", String.class)
                        .publish(node);
            }
            sim.advance(Duration.ofSeconds(1));
            assertEquals(List.of("n2"), sim.bean("n1", Screen.class).frames());
        }
    }
}
