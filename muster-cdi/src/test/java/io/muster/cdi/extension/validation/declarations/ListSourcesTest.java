package io.muster.cdi.extension.validation.declarations;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterConfig;
import io.muster.cdi.extension.model.CdiKeys;
import io.muster.cdi.extension.model.Problems;
import io.muster.config.PermanentMembers;
import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.eclipse.microprofile.config.Config;
import org.junit.jupiter.api.Test;

/** A list comes whole from one source and profile. */
class ListSourcesTest {
    private static final Map<String, String> PRODUCTION = Map.of(
            "muster.preset", "testing",
            "muster.node.id", "n1",
            "muster.peers[0]", "n1=127.0.0.1:1",
            "muster.peers[1]", "n2=127.0.0.1:2",
            "muster.peers[2]", "n3=127.0.0.1:3");

    private static MusterConfig read(Map<String, String> inFile, Map<String, String> above) {
        Map<String, String> file = new HashMap<>(PRODUCTION);
        file.putAll(inFile);
        Config config = new SmallRyeConfigBuilder()
                .addDefaultInterceptors()
                .withSources(
                        new PropertiesConfigSource(file, "file", 100), new PropertiesConfigSource(above, "above", 300))
                .build();
        DeploymentReader reader = new DeploymentReader(null, config, new Problems());
        assertTrue(reader.read(List.of(), List.of()).isPresent());
        return reader.model().config();
    }

    private static List<String> peers(Map<String, String> inFile, Map<String, String> above) {
        return read(inFile, above).peers().list().stream()
                .map(peer -> peer.id() + ":" + peer.port())
                .toList();
    }

    @Test
    void aShorterListReplacesAllElements() {
        assertEquals(List.of("n1:9"), peers(Map.of(), Map.of("muster.peers[0]", "n1=127.0.0.1:9")));
    }

    @Test
    void elementsReplaceALineOfALowerSource() {
        assertEquals(
                List.of("n1:9"),
                peers(Map.of("muster.peers", "n1=127.0.0.1:1"), Map.of("muster.peers[0]", "n1=127.0.0.1:9")));
    }

    @Test
    void onlyTheActiveProfileReplacesAList() {
        Map<String, String> staging = Map.of("%staging.muster.peers[0]", "n1=127.0.0.1:9");
        assertEquals(List.of("n1:9"), peers(staging, Map.of("mp.config.profile", "staging")));
        assertEquals(List.of("n1:1", "n2:2", "n3:3"), peers(staging, Map.of()));
    }

    @Test
    void everyListAcceptsElements() {
        MusterConfig config = read(
                Map.of(
                        "muster.services.0", "locks",
                        "muster.services.1", "collections",
                        "muster.members.permanent[0]", "n1",
                        "muster.members.permanent[1]", "n2",
                        "muster.members.permanent[2]", "n3"),
                Map.of());
        assertEquals("locks,collections", config.get(CdiKeys.SERVICES).orElseThrow());
        assertEquals(List.of("n1", "n2", "n3"), PermanentMembers.of(config).ids());
    }
}
