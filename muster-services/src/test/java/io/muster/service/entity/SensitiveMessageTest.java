package io.muster.service.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.Sensitive;
import io.muster.service.Service;
import io.muster.service.ServiceCluster;
import io.muster.service.Services;
import io.muster.service.entity.internal.MessageSecrets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Dead letters whose arguments are sensitive. */
class SensitiveMessageTest {
    public interface Door {
        @Rpc(persisted = true)
        void open(@Sensitive String code);
    }

    private static void deploy(Services services) {
        services.entities()
                .register(EntityType.<Door>builder("door", Door.class, self -> (Door) code -> {
                            throw new IllegalStateException("wrong " + code);
                        })
                        .maxDeliveries(1)
                        .build());
    }

    @Test
    void theFailureAndTheListingForOperatorsLackTheValue() {
        try (ServiceCluster cluster =
                new ServiceCluster(1, Map.of("muster.shards", "1"), SensitiveMessageTest::deploy, Service.ENTITIES)) {
            ClusterEntities entities = cluster.on("n1").entities();
            entities.of(Door.class).ref("front").tell(door -> door.open("hunter2"));
            cluster.sim().runFor(Duration.ofSeconds(5));

            List<StoredMessage> dead = entities.messages(StoredMessage.State.DEAD, "", 10);
            assertEquals(
                    "java.lang.IllegalStateException: wrong ***",
                    dead.getFirst().failure());
            assertEquals("", MessageSecrets.withheld(entities, dead).getFirst().arguments());
            assertEquals(List.of("hunter2"), entities.of(Door.class).arguments(dead.getFirst()));
        }
    }
}
