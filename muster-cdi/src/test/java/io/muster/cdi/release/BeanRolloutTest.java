package io.muster.cdi.release;

import static io.muster.cdi.release.BeanCluster.GROUP;
import static io.muster.cdi.release.BeanCluster.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Administration.ReleaseStatus;
import io.muster.Backup;
import io.muster.NotReadyException;
import io.muster.Outcome;
import io.muster.cdi.release.Builds.Failing;
import io.muster.cdi.release.Builds.First;
import io.muster.cdi.release.Builds.Observer;
import io.muster.cdi.release.Builds.Profiles;
import io.muster.cdi.release.Builds.Second;
import io.muster.cdi.release.Builds.Split;
import io.muster.cdi.release.Builds.UnknownAccountException;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes whose beans are replaced one node at a time. */
@Tag("deep")
class BeanRolloutTest {

    @TempDir
    Path directory;

    private BeanCluster cluster;

    @BeforeEach
    void create() {
        cluster = new BeanCluster(directory, 3);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private void startWithData() {
        cluster.startAll(First.Bank.class);
        cluster.on(1, First.Bank.class).deposit("ada", 5_000);
        assertEquals(5_000, cluster.on(3, First.Bank.class).balance("ada"));
    }

    private static void assertRefused(Runnable write, String part) {
        NotReadyException refusal = assertThrows(NotReadyException.class, write::run);
        assertEquals(Outcome.DEFINITE, refusal.outcome());
        assertTrue(refusal.getMessage().contains(part), refusal::getMessage);
    }

    @Test
    void theActiveReleaseDecidesEveryCallOfARollout() {
        startWithData();

        cluster.deploy(3, Second.Bank.class);
        Second.Bank canary = cluster.on(3, Second.Bank.class);
        assertEquals(10_000, canary.deposit("ada", 5_000));
        assertEquals(10_000, canary.balance("ada"));
        assertThrows(UnknownAccountException.class, () -> canary.balance("bo"));
        assertEquals(1, canary.accounts());
        assertEquals(1, canary.count(balance -> balance > 100));
        canary.deposit("cy", 1);
        assertEquals(List.of("cy", "ada"), List.copyOf(canary.descending()));
        canary.describe("ada", new Second.Profile("Ada", null));
        assertRefused(() -> canary.describe("ada", new Second.Profile("Ada", "eu")), "Profile.region");
        assertRefused(() -> canary.close("ada"), "Bank.close(String)");
        assertEquals(
                List.of(false, false, true),
                cluster.release(1).nodes().stream()
                        .map(ReleaseStatus.Node::standby)
                        .toList());

        cluster.deploy(2, Second.Bank.class);
        First.Bank old = cluster.on(1, First.Bank.class);
        assertEquals(10_100, old.deposit("ada", 5_000));
        assertRefused(() -> old.bonus("ada"), "Bank.bonus(String)");
        canary.describe("ada", new Second.Profile("Ada", "eu"));
        assertEquals(new First.Profile("Ada"), old.profile("ada"));
        cluster.awaitReady(1);

        cluster.deploy(1, Second.Bank.class);
        assertEquals("eu", cluster.on(1, Second.Bank.class).profile("ada").region());
        cluster.await(
                1,
                () -> IntStream.rangeClosed(1, 3)
                                .mapToLong(node -> cluster.status(node).digest())
                                .distinct()
                                .count()
                        == 1);
        assertNull(cluster.status(1).warning());
    }

    @Test
    void aFailedTrialHoldsTheRolloutWhileTheOldReleaseServes() {
        startWithData();

        cluster.start(3, Failing.Bank.class);

        cluster.awaitReason(3, "MUSTER-0611");
        cluster.await(1, () -> String.valueOf(cluster.status(1).warning()).contains("on node 'n3' cannot take"));
        cluster.start(2, Failing.Bank.class);
        cluster.awaitReason(2, "MUSTER-0611");
        assertEquals(5_001, cluster.on(1, First.Bank.class).deposit("ada", 1));
        assertFalse(cluster.status(3).ready());
    }

    @Test
    void aReadThatFillsItsArgumentRunsInTheCallersProcess() {
        startWithData();
        cluster.on(1, First.Bank.class).describe("ada", new First.Profile("Ada"));
        cluster.startAll(Split.Bank.class, Profiles.class);
        cluster.deploy(3, Builds.Tidied.Bank.class, Profiles.class);

        List<String> names = new ArrayList<>();
        cluster.on(3, Profiles.class).copyTo(names);

        assertEquals(List.of("Ada"), names);
    }

    @Test
    void aStandbyOfALargeStateRefusesOnlyTheReadsThatCannotBeSent() {
        startWithData();
        String name = "x".repeat(3 << 20);
        cluster.on(1, First.Bank.class).describe("ada", new First.Profile(name));
        cluster.on(1, First.Bank.class).describe("bo", new First.Profile(name));

        cluster.deploy(3, Second.Bank.class);

        assertEquals(name, cluster.on(3, Second.Bank.class).profile("ada").name());
        assertRefused(() -> cluster.on(3, Second.Bank.class).accounts(), "exceeds 4 MiB");
    }

    @Test
    void aStandbyReportsMissedEventsCompactsAndTakesBackups() throws Exception {
        startWithData();
        cluster.deploy(3, Second.Bank.class, Observer.class);
        var missed = cluster.on(3, Observer.class).next();

        cluster.await(3, () -> cluster.on(1, First.Bank.class).deposit("ada", 1) > 0 && missed.isDone());
        cluster.on(3, Second.Bank.class).deposit("ada", 1);
        long index = cluster.status(3).commitIndex();

        assertEquals(GROUP, missed.get(0, TimeUnit.SECONDS).group());
        cluster.await(3, () -> cluster.status(3).appliedIndex() >= index);
        assertTrue(cluster.administration(3).compact(GROUP, TIMEOUT) > index - 1);
        Backup backup = cluster.administration(3).backup(new ByteArrayOutputStream(), TIMEOUT);
        assertTrue(backup.groups().stream().anyMatch(part -> part.name().equals(GROUP) && part.index() >= index));
    }

    @Test
    void noMemberOpensTheFirstReleaseWhileAnotherReportsAReplay() {
        cluster.properties.put("muster.release", "off");
        cluster.startAll(First.Bank.class);
        cluster.on(1, First.Bank.class).deposit("bob", 5_000);
        for (int node = 1; node <= 2; node++) {
            assertEquals(5_000, cluster.on(node, First.Bank.class).balance("bob"));
            cluster.administration(node).snapshot(GROUP, TIMEOUT);
        }
        assertEquals(5_000, cluster.on(3, First.Bank.class).balance("bob"));
        cluster.properties.remove("muster.release");
        List.of(1, 2, 3).forEach(cluster::stop);
        List.of(1, 2, 3).forEach(node -> cluster.start(node, Second.Bank.class));

        cluster.await(3, () -> String.valueOf(cluster.status(3).warning()).contains("MUSTER-0621 group"));
        cluster.await(1, () -> String.valueOf(cluster.status(1).warning()).contains("member 'n3' is replaying"));
        assertNull(cluster.release(1).active());
    }

    @Test
    void theKeyTakesEffectWhenTheLastMemberHasIt() {
        cluster.properties.put("muster.release", "off");
        startWithData();
        cluster.properties.put("muster.release", "auto");

        cluster.deploy(3, First.Bank.class);
        cluster.deploy(2, First.Bank.class);
        cluster.await(
                2, () -> String.valueOf(cluster.status(2).warning()).contains("member 'n1' runs with releases off"));
        assertNull(cluster.release(2).active());
        cluster.deploy(1, First.Bank.class);

        cluster.startAll(Second.Bank.class);
        assertEquals(5_000, cluster.on(1, Second.Bank.class).balance("ada"));
    }
}
