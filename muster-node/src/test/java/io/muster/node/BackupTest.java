package io.muster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplyContext;
import io.muster.Backup;
import io.muster.BackupException;
import io.muster.Consistency;
import io.muster.DataDirectory;
import io.muster.DeploymentRejectedException;
import io.muster.Group;
import io.muster.Member;
import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.StateMachine;
import io.muster.log.LogOwner;
import io.muster.node.backup.format.BackupFormat;
import io.muster.node.fixture.Await;
import io.muster.node.fixture.Cluster;
import io.muster.node.telemetry.NodeLogger;
import io.muster.snapshot.SnapshotStore;
import io.muster.spi.SnapshotIn;
import io.muster.spi.SnapshotOut;
import io.muster.spi.Storage;
import io.muster.testing.scale.Timeouts;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.logging.Filter;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Backups of real nodes, started through the public API. */
@Tag("deep")
final class BackupTest {
    private static final Duration TIMEOUT = Timeouts.seconds(20);
    private static final int ACCOUNTS = 50;

    @TempDir
    Path directory;

    private final List<MusterNode> nodes = new ArrayList<>();
    private final Cluster ports = Cluster.of(Path.of("unused"), 3);

    record Transfer(int from, int to, long cents) {}

    static final class Bank implements StateMachine<Transfer, Long> {
        private final TreeMap<Integer, Long> accounts = new TreeMap<>();
        private long transfers;
        private volatile boolean saveFails;

        @Override
        public Long apply(Transfer transfer, ApplyContext context) {
            accounts.put(transfer.from, accounts.getOrDefault(transfer.from, 1000L) - transfer.cents);
            accounts.put(transfer.to, accounts.getOrDefault(transfer.to, 1000L) + transfer.cents);
            return ++transfers;
        }

        long total() {
            return IntStream.range(0, ACCOUNTS)
                    .mapToLong(id -> accounts.getOrDefault(id, 1000L))
                    .sum();
        }

        @Override
        public void save(SnapshotOut out) {
            if (saveFails) {
                throw new IllegalStateException("planted");
            }
            out.value("transfers", Long.class, transfers);
            out.entries("accounts", Integer.class, Long.class, accounts);
        }

        @Override
        public void load(SnapshotIn in) {
            transfers = in.value("transfers", Long.class);
            accounts.clear();
            in.entries("accounts", Integer.class, Long.class, accounts);
        }
    }

    @AfterEach
    void stop() {
        nodes.parallelStream().forEach(MusterNode::close);
        nodes.clear();
    }

    private MusterNode.Builder alone(String data) {
        return MusterNode.builder()
                .preset(Preset.TESTING)
                .nodeId("n1")
                .port(0)
                .dataDirectory(directory.resolve(data))
                .property("muster.log.segment-size", "2MiB")
                .property("muster.limits.command-size", "256KiB")
                .property("muster.leadership.transfer-on-stop", "false")
                .group("default", new Bank())
                .kind("bank", Bank::new);
    }

    private MusterNode.Builder member(String cluster, int number) {
        String peers = "n1=" + ports.address(0) + ",n2=" + ports.address(1) + ",n3=" + ports.address(2);
        return alone(cluster + number)
                .nodeId("n" + number)
                .peers(peers)
                .property("muster.auth.secret", "a secret for the backup test only")
                .port(Integer.parseInt(ports.address(number - 1).substring("127.0.0.1:".length())));
    }

    private MusterNode start(MusterNode.Builder builder) {
        nodes.add(builder.start());
        return nodes.getLast();
    }

    private static long transfer(MusterNode node, String group, int seed) {
        return node.group(group).write(new Transfer(seed % ACCOUNTS, seed * 7 % ACCOUNTS, seed), TIMEOUT);
    }

    private static long read(MusterNode node, String name, ToLongFunction<Bank> query) {
        Group group = node.group(name);
        return group.read(Consistency.LINEARIZABLE, TIMEOUT, () -> query.applyAsLong(group.machine(Bank.class)));
    }

    private Backup restore(String data, byte[] backup) {
        return DataDirectory.at(directory.resolve(data)).restore(new ByteArrayInputStream(backup));
    }

    private byte[] backupOfOneTransfer() {
        MusterNode node = start(alone("source"));
        transfer(node, "default", 1);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        node.administration().backup(out, TIMEOUT);
        stop();
        return out.toByteArray();
    }

    private void awaitThreeVoters(String group) {
        Await.until(
                "three voters in " + group,
                () -> nodes.stream()
                        .allMatch(node -> node.groups().contains(group)
                                && node.glance(group).ready()
                                && node.glance(group).members().stream()
                                                .filter(member -> member.role() == Member.Role.VOTER)
                                                .count()
                                        == 3));
    }

    private static void assertFails(BackupException.Reason reason, String text, Executable call) {
        BackupException failure = assertThrows(BackupException.class, call);
        assertEquals(reason, failure.reason(), failure::getMessage);
        assertTrue(failure.getMessage().contains(text), failure::getMessage);
    }

    @Test
    void aBackupTakenOnAFollowerUnderLoadCanBeRestoredToANewThreeNodeCluster() {
        IntStream.rangeClosed(1, 3).forEach(number -> start(member("old", number)));
        MusterNode first = nodes.getFirst();
        first.awaitLeader(TIMEOUT);
        first.administration().createGroup("tenant", "bank", TIMEOUT);
        transfer(first, "tenant", 1);
        AtomicLong acknowledged = new AtomicLong();
        AtomicBoolean loaded = new AtomicBoolean(true);
        CompletableFuture<Void> load = CompletableFuture.runAsync(
                () -> {
                    for (int i = 1; loaded.get(); i++) {
                        acknowledged.set(transfer(first, "default", i));
                    }
                },
                task -> new Thread(task).start());
        Await.until("load", () -> acknowledged.get() > 100);
        MusterNode follower =
                nodes.stream().filter(node -> !node.isLeader()).findFirst().orElseThrow();
        long before = acknowledged.get();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Backup backup = follower.administration().backup(out, TIMEOUT);
        loaded.set(false);
        load.join();
        long oldTerm = first.status().term();
        stop();

        assertEquals(out.size(), backup.bytes());
        assertEquals(backup, restore("new1", out.toByteArray()));
        IntStream.rangeClosed(1, 3).forEach(number -> start(member("new", number)));
        awaitThreeVoters("default");
        awaitThreeVoters("tenant");
        nodes.removeFirst().close();
        for (MusterNode node : nodes) {
            long transfers = transfer(node, "default", 3);
            assertTrue(transfers > before, transfers + " transfers, acknowledged were " + before);
            assertEquals(ACCOUNTS * 1000L, read(node, "default", Bank::total));
            assertTrue(node.status().term() > oldTerm);
        }
        assertEquals(2, transfer(nodes.getFirst(), "tenant", 2));
    }

    @Test
    void corruptOrTruncatedBackupIsRefusedAndChangesNothing() {
        byte[] whole = backupOfOneTransfer();
        assertEquals(
                List.of("default", "muster-groups"),
                Backup.verify(new ByteArrayInputStream(whole)).groups().stream()
                        .map(Backup.Part::name)
                        .toList());
        for (int at = 0; at < whole.length; at++) {
            byte[] flipped = whole.clone();
            flipped[at] ^= (byte) (1 << at % 8);
            for (byte[] bad : List.of(flipped, Arrays.copyOf(whole, at))) {
                assertFails(
                        BackupException.Reason.DAMAGED,
                        "unusable",
                        () -> BackupFormat.verify(new ByteArrayInputStream(bad), OutputStream.nullOutputStream()));
            }
        }
        assertFails(
                BackupException.Reason.DAMAGED,
                "too early",
                () -> restore("new/data", Arrays.copyOf(whole, whole.length - 1)));
        assertFails(
                BackupException.Reason.DAMAGED,
                "more bytes",
                () -> restore("new/data", Arrays.copyOf(whole, whole.length + 1)));
        assertFalse(Files.exists(directory.resolve("new")));
        assertFails(BackupException.Reason.REFUSED, "not empty", () -> restore("source", whole));
    }

    @Test
    void restoreWarnsOfGroupsNoLongerDeclaredAndCreatesNewlyDeclaredGroups() {
        MusterNode source = start(alone("source").group("former", new Bank()));
        source.administration().createGroup("tenant", "bank", TIMEOUT);
        transfer(source, "default", 1);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        source.administration().backup(out, TIMEOUT);
        stop();
        restore("new1", out.toByteArray());

        List<String> messages = new CopyOnWriteArrayList<>();
        Logger logger = Logger.getLogger(NodeLogger.NAME);
        Filter before = logger.getFilter();
        logger.setFilter(line -> messages.add(line.getMessage()));
        try {
            // One group goes and one comes, which may be a rename.
            var refusal = assertThrows(
                    DeploymentRejectedException.class,
                    () -> start(member("new", 1).group("added", new Bank())));
            assertTrue(refusal.getMessage().contains("list 'former' in muster.groups.retired"), refusal::toString);
        } finally {
            logger.setFilter(before);
        }
        assertTrue(messages.toString().contains("the backup has the groups [former], which"), messages::toString);
        IntStream.of(1, 2, 3)
                .forEach(number -> start(
                        member("new", number).group("added", new Bank()).property("muster.groups.retired", "former")));
        awaitThreeVoters("default");
        awaitThreeVoters("added");
        assertEquals(1, transfer(nodes.getLast(), "added", 1));
        assertEquals(2, transfer(nodes.getLast(), "default", 2));
    }

    @Test
    void theNextStartCompletesAnInterruptedRestore() throws IOException {
        byte[] backup = backupOfOneTransfer();
        restore("new", backup);
        Path blocker = Files.createFile(directory.resolve("new/snap"));
        assertThrows(BackupException.class, () -> start(alone("new").nodeId("other")));
        Files.delete(blocker);
        assertEquals(2, transfer(start(alone("new").nodeId("other")), "default", 2));
        stop();
        assertEquals(3, transfer(start(alone("new").nodeId("other")), "default", 3));
    }

    @Test
    void nodeRefusesToRestoreABackupIfAPeerAlreadyRunsAnotherCluster() {
        byte[] backup = backupOfOneTransfer();
        restore("new1", backup);
        restore("new2", backup);
        List.of(member("other", 1), member("other", 2), member("new", 3)).forEach(this::start);
        awaitThreeVoters("default");
        stop();
        start(member("new", 3));
        assertFails(BackupException.Reason.REFUSED, "[n3] already run a cluster", () -> startUntilAnswered(2));
        assertFails(BackupException.Reason.REFUSED, "[n3] already run a cluster", () -> startUntilAnswered(1));

        stop();
        assertEquals(2, transfer(start(member("new", 1)), "default", 2));
        MusterNode empty = start(member("new", 3));
        awaitReason(empty, "MUSTER-0323");
    }

    /**
     * Starts a node repeatedly until a peer's answer makes the start fail. On a busy machine the answer may come too
     * late; the node must then wait instead of restoring.
     */
    private void startUntilAnswered(int number) {
        for (int attempt = 0; attempt < 10; attempt++) {
            try (MusterNode waiting = member("new", number).start()) {
                assertFalse(waiting.glance("default").ready());
                assertTrue(Files.exists(directory.resolve("new" + number + "/restore.backup")));
            }
        }
    }

    private static void awaitReason(MusterNode node, String text) {
        Await.until(text, () -> String.valueOf(node.glance("default").reason()).contains(text));
    }

    /** Asserts that the three nodes form one cluster whose state contains the money transfer from the backup. */
    private void assertRestored() {
        Await.until(
                "all have a cluster",
                () -> nodes.stream().allMatch(node -> node.glance("default").ready()));
        awaitThreeVoters("default");
        long expected = 2;
        for (MusterNode node : nodes) {
            assertEquals(expected++, transfer(node, "default", 2));
        }
    }

    @Test
    void nodesGivenTheSameBackupWaitUntilTheNodeWithTheLowestIdHasRestoredIt() {
        byte[] backup = backupOfOneTransfer();
        IntStream.rangeClosed(1, 3).forEach(number -> restore("new" + number, backup));
        start(member("new", 3));
        awaitReason(start(member("new", 2)), "is not restored yet");
        start(member("new", 1));
        assertRestored();
        assertFalse(Files.exists(directory.resolve("new3/restore.backup")));
    }

    @Test
    void aNodeWithoutDataDoesNotFormAClusterWhileAPeerHasABackupToRestore() {
        restore("new2", backupOfOneTransfer());
        start(member("new", 2));
        awaitReason(start(member("new", 3)), "[n2] to restore");
        start(member("new", 1));
        assertRestored();
    }

    @Test
    void aNodeRefusesToStartIfItsBackupDiffersFromTheOneThatItsPeerRestored() {
        restore("new1", backupOfOneTransfer());
        restore("new2", backupOfOneTransfer());
        start(member("new", 1));
        assertFails(BackupException.Reason.REFUSED, "another backup", () -> start(member("new", 2)));
    }

    @Test
    void nodesRestoredFromOneBackupFormOneClusterEvenIfThePeerListHasNoNodeIds() {
        byte[] backup = backupOfOneTransfer();
        String peers = ports.address(0) + "," + ports.address(1) + "," + ports.address(2);
        for (int number = 3; number > 0; number--) {
            restore("new" + number, backup);
            start(member("new", number).peers(peers));
        }
        assertRestored();
    }

    @Test
    void aRestoredBackupIsReplicatedEvenIfThePeerListHasNoNodeIds() {
        restore("new2", backupOfOneTransfer());
        String peers = ports.address(0) + "," + ports.address(1) + "," + ports.address(2);
        IntStream.of(2, 1, 3).forEach(number -> start(member("new", number).peers(peers)));
        assertRestored();
    }

    @Test
    void nodesThatFindEachOtherThroughDiscoveryRestoreTheConfiguredBackup() throws IOException {
        Path backup = Files.write(directory.resolve("backup"), backupOfOneTransfer());
        Path addresses =
                Files.write(directory.resolve("peers"), List.of(ports.address(0), ports.address(1), ports.address(2)));
        for (int number : new int[] {2, 1, 3}) {
            start(member("new", number)
                    .peers("")
                    .property("muster.discovery.file", addresses.toString())
                    .property("muster.bootstrap.expect", "3")
                    .property("muster.restore.from", backup.toString()));
        }
        assertRestored();
    }

    @Test
    void unreadableRestoreFileFailsTheFirstStartButIsIgnoredOnceTheNodeHasData() throws IOException {
        byte[] backup = backupOfOneTransfer();
        Path file = directory.resolve("backup");
        Supplier<MusterNode> node = () -> start(alone("new").property("muster.restore.from", file.toString()));
        assertFails(BackupException.Reason.FAILED, "muster.restore.from: " + file + " cannot be read", node::get);
        Files.write(file, Arrays.copyOf(backup, backup.length - 1));
        assertFails(BackupException.Reason.DAMAGED, "muster.restore.from: " + file, node::get);

        Files.write(file, backup);
        assertEquals(2, transfer(node.get(), "default", 2));
        stop();
        Files.delete(file);
        assertEquals(3, transfer(node.get(), "default", 3));
    }

    @Test
    void aNodeRefusesToStartOnTheDataOfAnInterruptedRestore() throws IOException {
        Path file = Files.write(directory.resolve("backup"), backupOfOneTransfer());
        Storage failing = new Storage() {
            @Override
            public Optional<SnapshotStore> snapshots(LogOwner owner, Path data) {
                throw new UncheckedIOException(new IOException("planted"));
            }
        };
        Supplier<MusterNode.Builder> node = () -> alone("new").property("muster.restore.from", file.toString());
        assertFails(
                BackupException.Reason.FAILED, "planted", () -> start(node.get().storage(failing)));
        assertFails(BackupException.Reason.REFUSED, "interrupted restore", () -> start(alone("new")));
        assertEquals(2, transfer(start(node.get()), "default", 2));
    }

    @Test
    void emptyNodesConfiguredToJoinFormAClusterWithANodeRestoredFromABackup() {
        restore("new1", backupOfOneTransfer());
        for (int number = 3; number > 0; number--) {
            start(member("new", number).property("muster.bootstrap.join", "true"));
        }
        Await.until(
                "all have a cluster",
                () -> nodes.stream().allMatch(node -> node.glance("default").ready()));
        awaitThreeVoters("default");
        assertEquals(2, transfer(nodes.getFirst(), "default", 2));
    }

    @Test
    void onlyASuccessfulBackupDeletesTheOldestBackupsInItsDirectory() throws IOException {
        MusterNode node = start(alone("source"));
        Path backups = Files.createDirectory(directory.resolve("backups"));
        Path foreign = Files.createFile(backups.resolve("a-note.txt"));
        List<Path> written = new ArrayList<>();
        for (int i = 1; i <= 3; i++) {
            transfer(node, "default", i);
            written.add(node.administration().backup(backups, 2, TIMEOUT));
        }
        transfer(node, "default", 4);
        Bank bank = node.group("default").machine(Bank.class);
        bank.saveFails = true;
        assertFails(
                BackupException.Reason.FAILED,
                "planted",
                () -> node.administration().backup(backups, 1, TIMEOUT));
        try (Stream<Path> files = Files.list(backups)) {
            assertEquals(
                    List.of(foreign, written.get(1), written.get(2)),
                    files.sorted().toList());
        }
        bank.saveFails = false;
        long taken = node.metrics().get("muster_snapshot_total{outcome=\"taken\"}");
        node.administration().snapshot("default", TIMEOUT);
        node.administration().snapshot("default", TIMEOUT);
        assertEquals(taken + 1, node.metrics().get("muster_snapshot_total{outcome=\"taken\"}"));
    }

    @Test
    void backupFailsBeforeWritingIfAGroupDoesNotSupportSnapshots() {
        MusterNode node = start(alone("source").handler("raw", (command, context) -> command));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        assertFails(
                BackupException.Reason.REFUSED,
                "group 'raw'",
                () -> node.administration().backup(out, TIMEOUT));
        assertEquals(0, out.size());
    }
}
