package io.muster.node.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.log.CrashDevice;
import io.muster.log.FileDevice;
import io.muster.log.LogDevice;
import io.muster.log.LogFailedException;
import io.muster.node.fixture.Directories;
import io.muster.wire.ClusterTraits;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeMetadataFileTest {
    private static final NodeMetadata FRESH = NodeMetadata.fresh(11, true);

    @TempDir
    Path directory;

    private NodeMetadataFile open() {
        return NodeMetadataFile.open(new FileDevice(directory), FRESH);
    }

    private void damage(int slot) {
        try (LogDevice.File file = new FileDevice(directory).open(NodeMetadataFile.NAME)) {
            file.write(slot * (8L << 10) + 100, ByteBuffer.wrap(new byte[] {1}));
        }
    }

    @Test
    void nodeMetadataIsReadBackUnchangedFromItsFile() {
        NodeMetadata full = new NodeMetadata(
                -3,
                7,
                true,
                false,
                Map.of(
                        5L,
                        new NodeMetadata.PeerIdentity(1, 2, 3, -4),
                        6L,
                        new NodeMetadata.PeerIdentity(-1, Long.MAX_VALUE, -3)),
                false,
                false,
                0,
                List.of(),
                ClusterTraits.NONE);
        open().write(full);
        assertEquals(full, open().metadata());
        open().write(full.readmitted(77).afterReadiness());
        assertEquals(full.readmitted(77).afterReadiness(), open().metadata());
        assertTrue(open().isPersistent());
    }

    @Test
    void metadataForTheMaximumNumberOfPeersFitsIntoTheFile() {
        NodeMetadata full = FRESH;
        for (long key = 1; key <= NodeMetadata.PEERS_MAX; key++) {
            full = full.withPeer(key, new NodeMetadata.PeerIdentity(key, key, key))
                    .started(-key);
        }
        assertEquals(NodeMetadata.INCARNATIONS_MAX, full.incarnations().size());
        open().write(full);
        assertEquals(full, open().metadata());
    }

    @Test
    void metadataSurvivesDamageToOneCopyAndIsResetIfBothCopiesAreDamaged() {
        NodeMetadataFile file = open();
        file.write(FRESH.started(1));
        file.write(FRESH.started(1).started(2));
        damage(0);
        assertEquals(FRESH.started(1), open().metadata());
        damage(1);
        assertEquals(FRESH, open().metadata());
        assertEquals(FRESH, open().metadata(), "and that one is whole again");
    }

    /** Guards against: the only durable page is torn, and peers mistake the node for an old copy. */
    @Test
    void syncedMetadataSurvivesAFailedFsyncAndALaterPowerLoss() {
        NodeMetadata met = FRESH.started(1);
        for (int seed = 0; seed < 100; seed++) {
            CrashDevice disk = new CrashDevice();
            NodeMetadataFile first = NodeMetadataFile.open(disk, FRESH);
            first.write(met);
            disk.forgetOnFailedForce(true);
            disk.failAt(CrashDevice.Op.FORCE);
            assertThrows(LogFailedException.class, () -> first.write(met.afterReadiness()));
            disk.failWith((op, name) -> {});

            NodeMetadataFile second = NodeMetadataFile.open(disk, FRESH);
            disk.crashAfter(seed % 4);
            assertThrows(
                    CrashDevice.Crash.class,
                    () -> LongStream.range(2, 9)
                            .forEach(incarnation ->
                                    second.write(second.metadata().started(incarnation))));
            disk.restart(new SplittableRandom(seed), 4);
            assertTrue(
                    NodeMetadataFile.open(disk, FRESH).metadata().incarnations().contains(1L), "seed " + seed);
        }
    }

    @Test
    void metadataWrittenAfterAnInterruptedFileCreationSurvivesAPowerLoss() {
        CrashDevice disk = new CrashDevice();
        disk.failAt(CrashDevice.Op.FORCE_DIRECTORY);
        assertThrows(LogFailedException.class, () -> NodeMetadataFile.open(disk, FRESH));
        disk.failWith((op, name) -> {});
        NodeMetadataFile.open(disk, FRESH).write(FRESH.started(1));
        disk.restart(new SplittableRandom(1), 0);
        assertEquals(FRESH.started(1), NodeMetadataFile.open(disk, FRESH).metadata());
    }

    @Test
    void openingTheFileMakesPreviouslyUnsyncedMetadataSurviveAPowerLoss() {
        CrashDevice disk = new CrashDevice();
        NodeMetadataFile first = NodeMetadataFile.open(disk, FRESH);
        disk.forgetOnFailedForce(true);
        disk.failAt(CrashDevice.Op.FORCE);
        assertThrows(LogFailedException.class, () -> first.write(FRESH.started(1)));
        disk.failWith((op, name) -> {});
        NodeMetadata found = NodeMetadataFile.open(disk, FRESH).metadata();
        disk.restart(new SplittableRandom(1), 0);
        assertEquals(found, NodeMetadataFile.open(disk, FRESH).metadata());
    }

    /** Guards against: a full disk and a power loss leave a file that prevents every start. */
    @Test
    void truncatedMetadataFileIsRestoredToFullSizeWithoutLosingItsContent() throws IOException {
        open().write(FRESH.started(1));
        open().write(FRESH.started(1).started(2));
        try (FileChannel file = FileChannel.open(directory.resolve(NodeMetadataFile.NAME), StandardOpenOption.WRITE)) {
            file.truncate(12 << 10);
        }
        assertEquals(FRESH.started(1).started(2), open().metadata());
        assertEquals(16 << 10, Files.size(directory.resolve(NodeMetadataFile.NAME)));
    }

    @Test
    void writeFailureNamesTheFileAndOffset() {
        NodeMetadataFile file = open();
        Directories.wipe(directory);
        LogFailedException failed = assertThrows(LogFailedException.class, () -> file.write(FRESH.started(1)));
        assertTrue(String.valueOf(failed.getMessage()).startsWith("node.diary at offset"), failed::toString);
        assertEquals(FRESH, file.metadata(), "what is not durable does not stand in it");
        assertFalse(NodeMetadataFile.inMemory(FRESH).isPersistent());
    }
}
