package io.muster.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.DeploymentRejectedException;
import io.muster.MusterConfig;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PermanentMembersTest {

    private static MusterConfig read(String id, String permanent, String... more) {
        Map<String, String> keys = new HashMap<>(Map.of(
                "muster.preset",
                "testing",
                "muster.node.id",
                id,
                "muster.members.permanent",
                permanent,
                "muster.peers",
                "n1=h1:9993,n2=h2:9993,n3=h3:9993"));
        for (int i = 0; i < more.length; i += 2) {
            keys.put(more[i], more[i + 1]);
        }
        keys.values().removeIf(String::isEmpty);
        return MusterConfig.read(keys::get, keys.keySet()).orThrow();
    }

    private static void assertRefused(String part, String id, String permanent, String... more) {
        String message = assertThrows(DeploymentRejectedException.class, () -> read(id, permanent, more))
                .getMessage();
        assertTrue(message.contains(part), message);
    }

    @Test
    void onlyAnUnlistedMemberIsTemporaryAndJoins() {
        for (String id : new String[] {"n3", "n4"}) {
            MusterConfig config = read(id, "n1, n2, n3");
            assertEquals(id.equals("n4"), PermanentMembers.isTemporary(config));
            assertEquals(id.equals("n4"), config.membership().join());
        }
        assertFalse(PermanentMembers.isTemporary(read("n4", "", "muster.bootstrap.join", "true")));
        assertFalse(PermanentMembers.isTemporary(read("", "n1,n2,n3", "muster.role", "client")));
    }

    @Test
    void aListWithWhichNoClusterFormsIsRefused() {
        assertRefused("'n3=h3' is not a node id", "n1", "n1,n2,n3=h3");
        assertRefused("lacks [n3]", "n1", "n1,n2");
        assertRefused("lacks this node, 'n4'", "n4", "n1", "muster.peers", "");
        assertRefused(
                "list all initial voters",
                "n1",
                "n1,n2",
                "muster.peers",
                "",
                "muster.discovery.dns",
                "peers",
                "muster.bootstrap.expect",
                "3");
    }
}
