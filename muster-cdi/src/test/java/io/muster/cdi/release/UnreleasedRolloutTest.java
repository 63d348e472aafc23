package io.muster.cdi.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Dropped;
import io.muster.NotReadyException;
import io.muster.Outcome;
import io.muster.ServiceException;
import io.muster.ServiceException.Reason;
import io.muster.cdi.Cluster;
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

    /** Follows the first build: it stores half of each deposit, and returns what the first build returns. */
    @Replicated("Bank")
    public static class Skimming {
        private final Map<String, Long> balances = new TreeMap<>();
        private final Map<String, First.Profile> profiles = new TreeMap<>();

        @Write
        public long deposit(String account, long amount) {
            return balances.merge(account, amount / 2, Long::sum) + amount / 2;
        }

        public long balance(String account) {
            return balances.get(account) + profiles.size();
        }
    }

    @TempDir
    Path directory;

    private BeanCluster cluster;

    @BeforeEach
    void start() {
        cluster = new BeanCluster(directory, 3);
        cluster.properties.put("muster.release", "off");
        cluster.startAll(First.Bank.class);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    /** Deploys after a snapshot, so that nothing is replayed. */
    private void deploy(int node, Class<?> bean) {
        deploy(node, bean, true);
    }

    private void deploy(int node, Class<?> bean, boolean awaitsReadiness) {
        cluster.administration(node).snapshot(BeanCluster.GROUP, BeanCluster.TIMEOUT);
        cluster.start(node, bean);
        if (awaitsReadiness) {
            cluster.awaitReady(node);
        }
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

    private String awaitWarning(int node, String text) {
        cluster.await(node, () -> String.valueOf(cluster.status(node).warning()).contains(text));
        return String.valueOf(cluster.status(node).warning());
    }

    private Map<String, Long> metrics(int node) {
        return cluster.on(node, Cluster.class).metrics();
    }

    @Test
    void differentResultsOfTwoBuildsNameTheWrite() {
        deploy(1, Second.Bank.class);
        First.Bank bank = cluster.on(2, First.Bank.class);

        // The first checkpoint of a restarted replica covers other entries than those of its peers.
        cluster.await(1, () -> bank.deposit("ada", 500) > 0 && metrics(1).get("muster_divergences_total") > 0);

        for (int node = 1; node <= 3; node++) {
            assertTrue(awaitWarning(node, "MUSTER-0608").contains("applied Bank.deposit(String,long), so"));
            assertEquals(1, metrics(node).get("muster_forked_write{group=\"default\",write=\"Bank.deposit\"}"));
            assertTrue(cluster.status(node).ready());
        }
    }

    /** Leaves n1 as the leader with a balance of 50, and the others with 100. */
    private void forkTheState() {
        deploy(1, Skimming.class);
        cluster.on(1, Skimming.class).deposit("ada", 100);
        for (int node = 2; node <= 3; node++) {
            assertEquals(100, cluster.on(node, First.Bank.class).balance("ada"));
            lead(1);
            deploy(node, Skimming.class, false);
        }
        for (int node = 2; node <= 3; node++) {
            assertTrue(cluster.awaitReason(node, "MUSTER-0608").contains("Bank.deposit(String,long)"));
        }
    }

    @Test
    void aMajorityDoesNotEraseTheOnlyCopyAfterARollout() {
        forkTheState();
        assertThrows(
                NotReadyException.class, () -> cluster.on(2, Skimming.class).balance("ada"));

        deploy(1, Skimming.class, false);
        awaitWarning(1, "MUSTER-0608");
        lead(1);
        cluster.awaitReady(1);
        assertEquals(50, cluster.on(1, Skimming.class).balance("ada"));
        assertEquals(0, metrics(1).get("muster_divergence_repairs_total"));
    }

    private void adopt(int caller, String from) {
        cluster.administration(caller).adoptState(BeanCluster.GROUP, from, BeanCluster.TIMEOUT);
    }

    @Test
    void allReplicasAdoptTheChosenStateAndKeepItAcrossARestart() {
        forkTheState();
        lead(1);
        cluster.administration(1).snapshot(BeanCluster.GROUP, BeanCluster.TIMEOUT);

        adopt(3, "n2");

        for (int start = 0; start < 2; start++) {
            for (int node = 1; node <= 3; node++) {
                assertEquals(100, cluster.on(node, Skimming.class).balance("ada"));
                assertEquals(0, metrics(node).get("muster_diverged{group=\"default\"}"));
            }
            cluster.startAll(Skimming.class);
        }
    }

    @Test
    void noStateIsAdoptedFromAStrangerOrWhileAReplicaIsAbsentOrRunsAnotherBuild() {
        assertEquals(
                Reason.INVALID,
                assertThrows(ServiceException.class, () -> adopt(1, "n9")).reason());
        deploy(3, Skimming.class);
        // A node is ready once it reaches the leader, which may be before it is connected to the other follower.
        cluster.await(
                3,
                () -> assertThrows(ServiceException.class, () -> adopt(3, "n1")).reason() != Reason.UNAVAILABLE);
        assertEquals(
                Reason.CONFLICT,
                assertThrows(ServiceException.class, () -> adopt(3, "n1")).reason());
        cluster.stop(3);
        assertEquals(
                Reason.UNAVAILABLE,
                assertThrows(ServiceException.class, () -> adopt(1, "n1")).reason());
    }
}
