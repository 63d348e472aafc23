package io.muster.cdi.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Dropped;
import io.muster.NotReadyException;
import io.muster.Outcome;
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import io.muster.cdi.release.Builds.First;
import io.muster.cdi.release.Builds.Second;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes without {@code muster.release}, whose beans are replaced one node at a time. */
@Tag("deep")
class UnreleasedRolloutTest {
    /** Follows the first build: it retires the bonus and adds a component. */
    @Replicated("Bank")
    @Dropped("bonus(String)")
    public static class Retiring {
        private final Map<String, Long> balances = new TreeMap<>();
        private final Map<String, Second.Profile> profiles = new TreeMap<>();

        @Write
        public long deposit(String account, long amount) {
            return balances.merge(account, amount, Long::sum);
        }

        @Write
        public void describe(String account, Second.Profile profile) {
            profiles.put(account, profile);
        }

        public Second.Profile profile(String account) {
            return profiles.get(account);
        }
    }

    @TempDir
    Path directory;

    private BeanCluster cluster;

    @BeforeEach
    void start() {
        cluster = new BeanCluster(directory, 3);
        cluster.properties.clear();
        cluster.startAll(First.Bank.class);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    /** Deploys after a snapshot, so that nothing is replayed. */
    private void deploy(int node, Class<?> bean) {
        cluster.administration(node).snapshot(BeanCluster.GROUP, BeanCluster.TIMEOUT);
        cluster.deploy(node, bean);
    }

    private void lead(int node) {
        cluster.administration(node).transfer(BeanCluster.GROUP, "n" + node, BeanCluster.TIMEOUT);
    }

    private static void assertRefused(Runnable write, String part) {
        NotReadyException refusal = assertThrows(NotReadyException.class, write::run);
        assertEquals(Outcome.DEFINITE, refusal.outcome());
        assertTrue(refusal.getMessage().contains(part), refusal::getMessage);
    }

    @Test
    void aWriteThatAMemberCannotReadIsRefusedUntilAllCan() {
        cluster.on(1, First.Bank.class).bonus("ada");
        deploy(1, Retiring.class);
        Retiring bank = cluster.on(1, Retiring.class);
        Second.Profile inEurope = new Second.Profile("Ada", "eu");

        for (int leader = 1; leader <= 2; leader++) {
            lead(leader);
            assertRefused(() -> bank.describe("ada", inEurope), "Profile.region in Bank.describe");
            assertRefused(() -> cluster.on(3, First.Bank.class).bonus("ada"), "'n1' runs a version");
            bank.describe("ada", new Second.Profile("Ada", null));
        }
        deploy(2, Retiring.class);
        lead(1);
        cluster.administration(3).snapshot(BeanCluster.GROUP, BeanCluster.TIMEOUT);
        cluster.stop(3);
        assertRefused(() -> bank.describe("ada", inEurope), "'n3' runs a version");

        cluster.deploy(3, Retiring.class);
        cluster.on(3, Retiring.class).describe("ada", inEurope);
        assertEquals(inEurope, cluster.on(2, Retiring.class).profile("ada"));
        assertEquals(8, bank.deposit("ada", 1));
    }
}
