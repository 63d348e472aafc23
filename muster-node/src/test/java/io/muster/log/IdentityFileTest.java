package io.muster.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the file that identifies the owner of a data directory. */
@Tag("slow")
final class IdentityFileTest {
    private final CrashDevice device = new CrashDevice();

    private static IdentityFile open(CrashDevice device, LogOwner owner, long seed) {
        return IdentityFile.openOrCreate(device, owner, 512, new SplittableRandom(seed), Logs.CLOCK);
    }

    @Test
    void theIdentityIsCreatedOnceAndSurvivesRestarts() {
        LogIdentity made = open(device, Logs.OWNER, 1).identity();
        assertNotEquals(0, made.incarnation());
        assertTrue(made.cleanStop());
        assertEquals(made, open(device, Logs.OWNER, 2).identity());
        device.restart(new SplittableRandom(3), 0);
        assertEquals(made, open(device, Logs.OWNER, 2).identity());
    }

    @Test
    void twoNewDataDirectoriesGetDifferentRandomIds() {
        LogIdentity one = open(device, Logs.OWNER, 1).identity();
        LogIdentity two = open(new CrashDevice(), Logs.OWNER, 2).identity();
        assertNotEquals(one.incarnation(), two.incarnation());
        assertNotEquals(one.logId(), two.logId());
    }

    @Test
    void aNonAsciiNodeIdIsReadBackUnchanged() {
        LogOwner owner = new LogOwner(new UUID(5, 6), "узел-\uD83D\uDE00", 9);
        open(device, owner, 1);
        assertEquals(owner, open(device, owner, 2).identity().owner());
    }

    @Test
    void openingTheDataDirectoryOfAnotherNodeOrClusterFails() {
        open(device, Logs.OWNER, 1);
        LogOwner otherCluster = new LogOwner(new UUID(9, 9), "n1", 42);
        LogOwner otherNode = new LogOwner(new UUID(1, 2), "n2", 43);
        LogFailedException cluster = assertThrows(LogFailedException.class, () -> open(device, otherCluster, 2));
        assertEquals(IdentityFile.NAME, cluster.file());
        LogFailedException node = assertThrows(LogFailedException.class, () -> open(device, otherNode, 2));
        assertTrue(String.valueOf(node.getMessage()).contains("'n1'"));
        assertTrue(String.valueOf(node.getMessage()).contains("'n2'"));
        assertTrue(
                String.valueOf(node.getMessage()).contains("set muster.node.id=n1 "),
                "a container has got a new host name");
        assertFalse(String.valueOf(cluster.getMessage()).contains("set muster.node.id"));
    }

    @Test
    void aNewClusterIdSurvivesDamageToEitherCopyOfTheIdentity() {
        UUID next = new UUID(7, 8);
        IdentityFile file = open(device, Logs.OWNER, 1);
        LogIdentity.Successor successor = file.identity().succeededBy(next, 99);
        file.succeed(successor);
        assertEquals(Logs.OWNER.clusterId(), file.identity().clusterId(), "not yet");
        file.succeed(successor.completed());
        for (int slot = 0; slot < 2; slot++) {
            byte[] corrupted = device.bytes(IdentityFile.NAME).clone();
            corrupted[slot * 4096 + 70] ^= (byte) 0x08;
            CrashDevice disk = device.copy();
            disk.replace(IdentityFile.NAME, corrupted);
            LogIdentity found = open(disk, Logs.OWNER, 2).identity();
            assertEquals(next, found.clusterId());
            assertEquals(file.identity().successor(), found.successor());
        }
        IdentityFile.renew(device, file.identity(), new SplittableRandom(3), Logs.CLOCK);
        LogIdentity repaired = IdentityFile.peek(device).orElseThrow();
        assertEquals(next, repaired.owner().clusterId());
        assertNull(repaired.successor());
    }

    @Test
    void theIdentityStaysReadableAfterTwoCrashesWhileChangingTheClusterId() {
        for (int seed = 0; seed < 400; seed++) {
            CrashDevice disk = new CrashDevice();
            IdentityFile killed = open(disk, Logs.OWNER, 1);
            LogIdentity.Successor successor = killed.identity().succeededBy(new UUID(7, 8), 99);
            disk.crashAfter(seed / 4 % 4);
            assertThrows(CrashDevice.Crash.class, () -> killed.succeed(successor));
            disk.crashAfter(Integer.MAX_VALUE);

            IdentityFile second = open(disk, Logs.OWNER, 2);
            disk.crashAfter(seed % 4);
            assertThrows(CrashDevice.Crash.class, () -> second.succeed(successor));
            disk.restart(new SplittableRandom(seed), 4);
            assertTrue(IdentityFile.peek(disk).isPresent(), "seed " + seed);
        }
    }

    @Test
    void openingTheIdentityFileMakesAnUnsyncedClusterIdChangeDurable() {
        IdentityFile killed = open(device, Logs.OWNER, 1);
        LogIdentity.Successor successor = killed.identity().succeededBy(new UUID(7, 8), 99);
        killed.succeed(successor);
        device.crashAfter(1);
        assertThrows(CrashDevice.Crash.class, () -> killed.succeed(successor.completed()));
        device.crashAfter(Integer.MAX_VALUE);
        LogIdentity found = open(device, Logs.OWNER, 2).identity();
        device.restart(new SplittableRandom(3), 0);
        assertEquals(found, open(device, Logs.OWNER, 2).identity());
    }

    @Test
    void aFullHistoryOfClusterIdsKeepsTheFirstIdAndTheNewestOnes() {
        IdentityFile file = open(device, Logs.OWNER, 1);
        UUID first = file.identity().clusterId();
        for (int cluster = 1; cluster <= 80; cluster++) {
            file.succeed(file.identity().succeededBy(new UUID(99, cluster), 98));
            LogIdentity.Successor again = file.identity().succeededBy(new UUID(7, cluster), 99);
            file.succeed(again.completed());
            LogIdentity found = open(device, Logs.OWNER, 2).identity();
            assertEquals(again.completed(), found.successor());
            assertEquals(new UUID(7, cluster), found.clusterId());
        }
        List<UUID> givenUp = file.identity().succeededBy(first, 1).givenUp();
        assertEquals(64, givenUp.size());
        assertEquals(List.of(first, new UUID(7, 18)), givenUp.subList(0, 2));
        assertEquals(new UUID(7, 80), givenUp.getLast());
    }

    @Test
    void theIdentitySurvivesCorruptionOfEitherCopy() {
        Logs.open(device).close();
        LogIdentity newest = open(device, Logs.OWNER, 2).identity();
        byte[] whole = device.bytes(IdentityFile.NAME);
        for (int at = 0; at < whole.length; at++) {
            byte[] corrupted = whole.clone();
            corrupted[at] ^= (byte) 0x08;
            CrashDevice disk = device.copy();
            disk.replace(IdentityFile.NAME, corrupted);
            LogIdentity found = open(disk, Logs.OWNER, 3).identity();
            assertEquals(newest.incarnation(), found.incarnation(), "byte " + at);
            assertEquals(newest.logId(), found.logId(), "byte " + at);
            assertEquals(newest.owner(), found.owner(), "byte " + at);
        }
    }

    @Test
    void theLogReopensAfterACrashEvenIfOneCopyOfTheNodeIdentityIsDamaged() {
        SegmentedLog log = Logs.open(device);
        log.write(java.util.List.of(Logs.vote(1, 1, 5, 3)));
        log.force();
        byte[] whole = device.bytes(IdentityFile.NAME);
        for (int slot = 0; slot < 2; slot++) {
            byte[] corrupted = whole.clone();
            Arrays.fill(corrupted, slot * 4096, slot * 4096 + 512, (byte) 0);
            CrashDevice disk = device.copy();
            disk.replace(IdentityFile.NAME, corrupted);
            SegmentedLog again = Logs.open(disk);
            assertEquals(5, again.restored(1).hardState().term());
        }
    }

    @Test
    void openingAnExistingLogFailsIfItsIdentityFileIsMissingOrCorrupt() {
        Logs.open(device).close();
        for (int length : new int[] {0, 1, 4096, 4150}) {
            byte[] corrupted = Arrays.copyOf(device.bytes(IdentityFile.NAME), length);
            Arrays.fill(corrupted, 0, Math.min(length, 200), (byte) 0);
            CrashDevice disk = device.copy();
            disk.replace(IdentityFile.NAME, corrupted);
            assertThrows(LogFailedException.class, () -> open(disk, Logs.OWNER, 2), "length " + length);
        }
        device.lose(IdentityFile.NAME);
        LogFailedException failure = assertThrows(LogFailedException.class, () -> open(device, Logs.OWNER, 2));
        assertTrue(String.valueOf(failure.getMessage()).contains("cannot start as a new one"));
    }

    @Test
    void theIdentityFileCanBeOpenedAfterACrashDuringItsCreation() {
        for (int seed = 0; seed < 300; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            CrashDevice disk = new CrashDevice();
            disk.crashAfter(random.nextInt(7));
            try {
                open(disk, Logs.OWNER, 1);
            } catch (CrashDevice.Crash e) {
                // The crash is expected.
            }
            disk.restart(random, random.nextInt(9));
            assertEquals(Logs.OWNER, open(disk, Logs.OWNER, 2).identity().owner());
        }
    }

    @Test
    void anIdentityFileWithANewerFormatVersionIsRejected() {
        open(device, Logs.OWNER, 1);
        java.nio.ByteBuffer bytes =
                java.nio.ByteBuffer.wrap(device.bytes(IdentityFile.NAME).clone());
        for (int at = 0; at <= 4096; at += 4096) {
            bytes.putShort(at + 12, (short) 2);
            bytes.putInt(at + 8, io.muster.record.RecordFormat.crc(bytes, at + 12, 4084));
        }
        device.replace(IdentityFile.NAME, bytes.array());
        LogFailedException failure = assertThrows(LogFailedException.class, () -> open(device, Logs.OWNER, 2));
        assertTrue(String.valueOf(failure.getMessage()).contains("upgrade"));
    }

    /** The exception must name the file. */
    @Test
    void anIdentityFileWithAnInvalidFieldIsRejectedDespiteAValidChecksum() {
        open(device, Logs.OWNER, 1);
        java.nio.ByteBuffer bytes =
                java.nio.ByteBuffer.wrap(device.bytes(IdentityFile.NAME).clone());
        for (int at = 0; at <= 4096; at += 4096) {
            bytes.putLong(at + 40, -1); // the node key
            bytes.putInt(at + 8, io.muster.record.RecordFormat.crc(bytes, at + 12, 4084));
        }
        device.replace(IdentityFile.NAME, bytes.array());
        LogFailedException failure = assertThrows(LogFailedException.class, () -> open(device, Logs.OWNER, 2));
        assertEquals(IdentityFile.NAME, failure.file());
    }

    @Test
    void anEmptyOrOverlongNodeIdOrAZeroIdHashIsRejected() {
        assertThrows(IllegalArgumentException.class, () -> new LogOwner(new UUID(1, 2), "", 1));
        assertThrows(IllegalArgumentException.class, () -> new LogOwner(new UUID(1, 2), "x".repeat(256), 1));
        assertThrows(IllegalArgumentException.class, () -> new LogOwner(new UUID(1, 2), "n1", 0));
    }
}
