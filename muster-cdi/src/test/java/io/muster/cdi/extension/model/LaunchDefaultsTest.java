package io.muster.cdi.extension.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LaunchDefaultsTest {
    @Test
    void aSingleTestNodeOwnsOtherRowsThanTheDevelopmentNode() {
        assertEquals(Map.of("muster.cluster.external-name", "muster-test"), LaunchDefaults.ofTest(List.of(), null));
        assertEquals(
                Map.of("muster.cluster.external-name", "shop-test"), LaunchDefaults.ofTest(List.of(), "'shop' # ours"));
        assertEquals(Map.of(), LaunchDefaults.ofTest(List.of("muster.peers"), "shop"));
    }

    @Test
    void productionHasNone() {
        assertEquals(Map.of(), LaunchDefaults.of("NORMAL", false, List.of(), ""));
        assertEquals(Map.of(), LaunchDefaults.of("", false, List.of(), "development"));
        assertEquals(Map.of("muster.preset", "testing"), LaunchDefaults.of("TEST", true, List.of(), "production"));
    }

    @Test
    void developmentModeRunsASingleNodeOnAFreePort() {
        assertEquals(
                Map.of("muster.preset", "development", "muster.node.port", "0", "muster.shutdown.grace", "1s"),
                LaunchDefaults.of("DEVELOPMENT", false, List.of("muster.cluster.name"), ""));
    }

    @Test
    void aNodeWithPeersKeepsItsAddress() {
        for (String key : List.of("muster.peers", "MUSTER_PEERS", "muster.discovery.dns", "muster.bootstrap.join")) {
            assertEquals(
                    Map.of("muster.shutdown.grace", "1s"), LaunchDefaults.of("DEVELOPMENT", false, List.of(key), ""));
            assertEquals(Map.of("muster.preset", "testing"), LaunchDefaults.of("TEST", true, List.of(key), ""));
        }
    }

    @Test
    void aTestSharesNeitherPortNorDataWithTheDevelopmentNode() {
        assertEquals(
                Map.of("muster.preset", "testing", "muster.node.port", "0", "muster.data.dir", "./data/muster-test"),
                LaunchDefaults.of("TEST", true, List.of("muster.preset"), "development"));
    }
}
