package io.muster.service.collection;

import com.google.common.collect.testing.ListTestSuiteBuilder;
import com.google.common.collect.testing.TestStringListGenerator;
import com.google.common.collect.testing.features.CollectionSize;
import com.google.common.collect.testing.features.ListFeature;
import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.testing.scale.Timeouts;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the contract against one node. */
@Tag("slow")
class ContractTest extends CollectionContract {
    private static Services services;

    @BeforeAll
    static void start() {
        services = Services.start(
                MusterNode.builder().preset(Preset.TESTING).nodeId("n1").port(0).memory(), Service.COLLECTIONS);
        services.node().awaitLeader("muster-data", Timeouts.seconds(30));
    }

    @AfterAll
    static void stop() {
        services.close();
    }

    @Override
    ReplicatedCollections collections() {
        return services.collections();
    }

    /** Not part of the shared contract, because it takes minutes through a client. */
    @Test
    @Tag("deep")
    void theListIsAList() {
        assertPasses(
                ListTestSuiteBuilder.using(new TestStringListGenerator() {
                            @Override
                            protected List<String> create(String[] elements) {
                                String name = "l" + names++ % 1000;
                                collections().delete(name);
                                List<String> list = collections().list(name, String.class);
                                list.addAll(Arrays.asList(elements));
                                return list;
                            }
                        })
                        .named("list")
                        .withFeatures(ListFeature.GENERAL_PURPOSE, CollectionSize.ANY)
                        .createTestSuite(),
                400);
    }
}
