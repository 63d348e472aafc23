package io.muster.cdi.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.BackupException;
import io.muster.Dropped;
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import io.muster.cdi.release.Builds.Failing;
import io.muster.cdi.release.Builds.First;
import io.muster.cdi.release.Builds.Profiles;
import io.muster.cdi.release.Builds.Second;
import io.muster.cdi.release.Builds.Split;
import io.muster.cdi.release.Builds.Tidied;
import io.muster.cdi.release.Shipping.Outside;
import io.muster.cdi.release.Shipping.Reminders;
import io.muster.cdi.release.Shipping.Ship;
import io.muster.testing.BackupCheck;
import io.muster.testing.BackupReport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Other builds against the backups of a real node. */
@Tag("slow")
class BackupCheckTest {
    @TempDir
    static Path directory;

    private static Path released;
    private static Path unreleased;
    private static Path encrypted;
    private static Path keys;

    @BeforeAll
    static void takeBackups() throws IOException {
        keys = Files.writeString(directory.resolve("keys"), "0123456789abcdef".repeat(4));
        released = backup("released", Map.of(), BackupCheckTest::deposit, First.Bank.class);
        unreleased = backup("unreleased", Map.of("muster.release", "off"), BackupCheckTest::deposit, First.Bank.class);
        encrypted = backup(
                "encrypted",
                Map.of(
                        "muster.backup.key-file",
                        keys.toString(),
                        "muster.backup.compression",
                        "3",
                        "muster.shards",
                        "3"),
                cluster -> {
                    for (String order : List.of("a", "b", "c")) {
                        cluster.on(1, Reminders.class).order(order);
                        cluster.await(1, () -> cluster.on(1, Reminders.class).waits(order));
                    }
                },
                Ship.class,
                Outside.class,
                Reminders.class);
    }

    private static void deposit(BeanCluster cluster) {
        First.Bank bank = cluster.on(1, First.Bank.class);
        bank.deposit("ada", 5);
        bank.bonus("ada");
        bank.describe("ada", new First.Profile("Ada"));
    }

    private static Path backup(String name, Map<String, String> config, Consumer<BeanCluster> use, Class<?>... beans) {
        try (BeanCluster cluster = new BeanCluster(directory.resolve(name), 1)) {
            cluster.properties.putAll(config);
            cluster.startAll(beans);
            use.accept(cluster);
            return cluster.administration(1).backup(directory.resolve(name + "-backups"), 1, BeanCluster.TIMEOUT);
        }
    }

    private static BackupReport check(Path backup, Class<?>... beans) {
        return BackupCheck.of(backup).keyFile(keys).beans(beans).run();
    }

    private static void assertLines(BackupReport report, List<String> lines, String... patterns) {
        assertEquals(patterns.length, lines.size(), report::toString);
        for (String pattern : patterns) {
            assertTrue(lines.stream().anyMatch(line -> line.matches("(?s)" + pattern)), report::toString);
        }
    }

    private static void assertProblems(BackupReport report, String... patterns) {
        assertLines(report, report.problems(), patterns);
    }

    @Test
    void changedWritesAndMigrationsPass() {
        BackupReport changed = check(released, Second.Bank.class);
        changed.assertPassed();
        assertEquals(List.of(), changed.warnings());
        assertProblems(check(released, Split.Bank.class, Profiles.class));
    }

    @Test
    void aMigrationThatThrowsOnTheRealDataFails() {
        BackupReport report = check(released, Failing.Bank.class);
        assertProblems(report, "group 'default' .*Bank.convert.*no rate.*");
        assertTrue(assertThrows(AssertionError.class, report::assertPassed)
                .getMessage()
                .contains("no rate"));
    }

    @Test
    void valuesWithoutAPlaceFailUnlessTheyAreDropped() {
        assertProblems(check(released, Forgetful.Bank.class), ".*would lose .*profiles.*@Dropped");
        assertProblems(check(released, WithoutProfiles.class));
    }

    @Test
    void aBuildThatSkipsAMigrationAndDropsItsInputFails() {
        assertProblems(
                check(released, Tidied.Bank.class), ".*would lose Bank.profiles before @Migrate.*First deploy.*");
    }

    @Replicated("Bank")
    @Dropped("profiles")
    public static class WithoutProfiles extends Forgetful.Bank {}

    @Test
    void aMissingBeanOrGroupFails() {
        assertProblems(check(released, Profiles.class), "group 'default' .*Bank.*");
        assertProblems(check(released, Outside.class), "group 'default' .*");
        assertProblems(check(released, Elsewhere.class), "group 'default' is not in this build.*");
    }

    @Test
    void withoutAnActiveReleaseADeletedWriteFails() {
        BackupReport same = check(unreleased, First.Bank.class);
        assertProblems(same);
        assertLines(same, same.warnings(), ".*no active release.*");
        assertProblems(check(unreleased, Second.Bank.class), "group 'default' .*bonus.*");
    }

    @Test
    void openExecutionsReplayWithoutAnyEffect() {
        Shipping.EFFECTS.clear();
        BackupReport report = check(encrypted, Ship.class, Outside.class, Reminders.class);
        assertProblems(report);
        assertEquals(6, report.executions());

        assertProblems(
                check(encrypted, Shipping.Reordered.class, Outside.class, Reminders.class),
                "execution ship/. and 2 more: .*Outside.pack.*Outside.insure.*");
        assertEquals(List.of(), Shipping.EFFECTS);
    }

    @Test
    void workThatTheBuildCannotRunFails() {
        assertProblems(
                check(encrypted, Shipping.Older.class, Shipping.NumberedReminders.class),
                "execution ship/. and 2 more: .*version 2.*older",
                "execution .*remind/. and 2 more: .*");
        assertProblems(
                check(encrypted, Profiles.class),
                "execution ship/. and 2 more: .*no workflow named.*",
                "execution .*remind/. and 2 more: .*");
    }

    @Test
    void anArgumentThatWouldLoseAValueFailsUnlessThatIsDropped() {
        Path labels = backup(
                "labels",
                Map.of("muster.shards", "1"),
                cluster -> cluster.on(1, Shipping.Labels.class).later(new Shipping.Labels.Label("a", "fragile")),
                Shipping.Labels.class);
        assertProblems(check(labels, Shipping.ShortLabels.class), "execution job:print/a: .*note.*@Dropped");
        assertProblems(check(labels, Shipping.TidiedLabels.class));
    }

    @Test
    void theFirstReplicatedBeanMayJoinAnyGroup() {
        assertProblems(check(encrypted, Ship.class, Outside.class, Reminders.class, Profiles.class));
        assertProblems(check(encrypted, Ship.class, Outside.class, Reminders.class, Elsewhere.class));
    }

    @Test
    void changedArgumentsOnlyWarn() {
        BackupReport report = check(encrypted, Shipping.OtherArgument.class, Outside.class, Reminders.class);
        assertProblems(report);
        assertTrue(report.warnings().stream().anyMatch(line -> line.startsWith("execution ship/")), report::toString);
    }

    @Test
    void anUnusableFileIsRefusedWithTheRemedy() throws IOException {
        assertTrue(assertThrows(BackupException.class, BackupCheck.of(encrypted)::run)
                .getMessage()
                .contains("call keyFile"));
        Path otherKey = Files.writeString(directory.resolve("other"), "fedcba9876543210".repeat(4));
        assertTrue(assertThrows(BackupException.class, BackupCheck.of(encrypted).keyFile(otherKey)::run)
                .getMessage()
                .contains("no key"));

        byte[] bytes = Files.readAllBytes(released);
        bytes[bytes.length - 40] ^= 1;
        Path damaged = Files.write(directory.resolve("damaged"), bytes);
        assertEquals(
                BackupException.Reason.DAMAGED,
                assertThrows(BackupException.class, BackupCheck.of(damaged)::run)
                        .reason());
        assertTrue(assertThrows(UncheckedIOException.class, BackupCheck.of(directory.resolve("absent"))::run)
                .getMessage()
                .contains("muster backup"));
    }

    static final class Forgetful {
        private Forgetful() {}

        @Replicated
        @SuppressWarnings("SameNameButDifferent") // The stored data has the simple name.
        public static class Bank {
            private final Map<String, Long> balances = new TreeMap<>();

            @Write
            public void close(String account) {
                balances.remove(account);
            }
        }
    }

    @Replicated(group = "other")
    public static class Elsewhere {
        private int count;

        @Write
        public int add() {
            return ++count;
        }
    }
}
