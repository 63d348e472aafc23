package io.muster.service.collection;

import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.service.Service;
import io.muster.service.Services;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;

/** Runs the contract against one node. */
class ContractTest extends CollectionContract {
    private static Services services;

    @BeforeAll
    static void start() {
        services = Services.start(
                MusterNode.builder().preset(Preset.TESTING).nodeId("n1").port(0).memory(), Service.COLLECTIONS);
        services.node().awaitLeader("muster-data", Duration.ofSeconds(30));
    }

    @AfterAll
    static void stop() {
        services.close();
    }

    @Override
    ReplicatedCollections collections() {
        return services.collections();
    }
}
