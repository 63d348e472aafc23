package io.muster.cdi.release;

import static io.muster.cdi.release.BeanCluster.GROUP;
import static io.muster.cdi.release.BeanCluster.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.cdi.Migrate;
import io.muster.cdi.Replicated;
import io.muster.cdi.release.Builds.Failing;
import io.muster.cdi.release.Builds.First;
import io.muster.cdi.release.Builds.Profiles;
import io.muster.cdi.release.Builds.Second;
import io.muster.cdi.release.Builds.Split;
import io.muster.cdi.release.Builds.Tidied;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One node that is stopped and started with changed beans. */
@Tag("slow")
class BeanSwitchTest {

    @TempDir
    Path directory;

    private BeanCluster cluster;

    @BeforeEach
    void create() {
        cluster = new BeanCluster(directory, 1);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private void startWithData() {
        cluster.startAll(First.Bank.class);
        First.Bank bank = cluster.on(1, First.Bank.class);
        bank.deposit("ada", 5_000);
        bank.bonus("ada");
        bank.describe("ada", new First.Profile("Ada"));
    }

    @Test
    void aChangedAndADeletedWriteLeaveTheirEarlierEffectsAlone() {
        startWithData();

        cluster.startAll(Second.Bank.class);
        assertEquals(5_107, cluster.on(1, Second.Bank.class).deposit("ada", 5_000));

        cluster.startAll(First.Bank.class);
        assertEquals(10_107, cluster.on(1, First.Bank.class).deposit("ada", 5_000));
    }

    @Test
    void aBuildWithoutTheKeyIsJustAnotherRelease() {
        startWithData();
        cluster.properties.clear();

        cluster.startAll(Second.Bank.class);

        assertEquals(5_007, cluster.on(1, Second.Bank.class).balance("ada"));
    }

    @Test
    void migrationsRunOnceAndInOrder() {
        startWithData();

        cluster.startAll(Split.Bank.class, Profiles.class);
        cluster.startAll(Split.Bank.class, Profiles.class);
        assertThrows(
                IllegalStateException.class,
                () -> cluster.on(1, Split.Bank.class).toCents(null));
        cluster.startAll(Tidied.Bank.class, Profiles.class);

        assertEquals(500_700, cluster.on(1, Tidied.Bank.class).balance("ada"));
        List<String> names = new ArrayList<>();
        cluster.on(1, Profiles.class).copyTo(names);
        assertEquals(List.of("Ada"), names);
    }

    @Test
    void aRollbackAcrossAMigrationIsRefusedAndLosesNothing() {
        startWithData();
        cluster.startAll(Split.Bank.class, Profiles.class);

        cluster.start(1, First.Bank.class);

        String reason = cluster.awaitReason(1, "MUSTER-0611");
        assertTrue(reason.contains("Profiles.byAccount") && reason.contains("@Migrate(2) of Bank"), reason);
        cluster.startAll(Split.Bank.class, Profiles.class);
        assertEquals(500_700, cluster.on(1, Split.Bank.class).balance("ada"));
    }

    @Test
    void aRollbackLosesValuesOnlyIfAnOperatorAcceptsIt() {
        startWithData();
        cluster.startAll(Second.Bank.class);
        cluster.on(1, Second.Bank.class).describe("ada", new Second.Profile("Ada", "eu"));

        cluster.start(1, First.Bank.class);
        assertTrue(cluster.awaitReason(1, "accept-loss").contains("Profile.region"));
        cluster.await(1, () -> cluster.release(1).nodes().getFirst().problem() != null);
        cluster.administration(1).acceptLoss(GROUP, TIMEOUT);

        assertEquals(new First.Profile("Ada"), cluster.on(1, First.Bank.class).profile("ada"));
    }

    @Test
    void aMigrationThatThrowsChangesNothing() {
        startWithData();

        cluster.start(1, Failing.Bank.class);

        assertTrue(cluster.awaitReason(1, "MUSTER-0611").contains("Bank.convert() threw java.lang.Arithmetic"));
        cluster.startAll(First.Bank.class);
        assertEquals(5_007, cluster.on(1, First.Bank.class).balance("ada"));
    }

    @Test
    void aMigrationThatThrowsInTheFirstReleaseIsUndone() {
        cluster.properties.put("muster.release", "off");
        startWithData();
        cluster.properties.put("muster.release", "auto");
        cluster.start(1, WithFailingMigration.class);

        cluster.awaitReason(1, "threw java.lang.Arithmetic");

        assertEquals(5_007, cluster.on(1, WithFailingMigration.class).balance("ada"));
    }

    @Replicated("Bank")
    public static class WithFailingMigration extends First.Bank {
        @Migrate(1)
        void convert() {
            bonus("ada");
            throw new ArithmeticException("no rate");
        }
    }

    @Test
    void aChangedProducerIsAnotherRelease() {
        cluster.startAll(Builds.Till.class, Builds.LowFee.class);
        String first = cluster.release(1).active();
        cluster.on(1, Builds.Till.class).take(10);

        cluster.startAll(Builds.Till.class, Builds.LowFee.class);
        assertEquals(first, cluster.release(1).active());
        cluster.startAll(Builds.Till.class, Builds.HighFee.class);

        assertNotEquals(first, cluster.release(1).active());
        assertEquals(14, cluster.on(1, Builds.Till.class).take(10));
    }

    @Test
    void otherTextInTheKeyIsAnotherRelease() {
        startWithData();
        String first = cluster.release(1).active();

        cluster.properties.put("muster.release", " Auto ");
        cluster.startAll(First.Bank.class);
        assertEquals(first, cluster.release(1).active());
        cluster.properties.put("muster.release", "1.4.2");
        cluster.startAll(First.Bank.class);

        assertNotEquals(first, cluster.release(1).active());
    }
}
