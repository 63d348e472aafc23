package io.muster.node.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.DeploymentRejectedException;
import io.muster.StorageException;
import io.muster.log.LogDevice;
import io.muster.log.LogStore;
import io.muster.log.MemoryDevice;
import io.muster.log.MemoryLog;
import io.muster.node.peer.NodeMetadata;
import io.muster.raft.Entry;
import io.muster.raft.EntryId;
import io.muster.raft.EntryKind;
import io.muster.raft.HardState;
import io.muster.raft.Payload;
import io.muster.raft.Write;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ReplicaFloorsTest {
    private static final int SHARD = 2000;
    private static final NodeMetadata INITIAL_VOTER = NodeMetadata.fresh(1, false);

    private final LogDevice device = new MemoryDevice();
    private final LogStore log = new MemoryLog();

    private void fillAndDrop(EntryId without) {
        log.write(List.of(
                new Write.Append(SHARD, 1, List.of(new Entry(1, 3, EntryKind.NOOP, Payload.EMPTY))),
                new Write.SaveHardState(SHARD, 2, new HardState(4, 7, 1))));
        assertTrue(ReplicaFloors.read(device).drop(log, SHARD, without));
    }

    @Test
    void termAndVoteSurviveACrashWhileAShardReplicaIsBeingRemoved() {
        fillAndDrop(new EntryId(9, 4));
        assertEquals(0, log.restored(SHARD).terms().lastIndex());
        log.forget(SHARD);
        assertEquals(9, ReplicaFloors.recover(device, log, false).floor(SHARD));
        assertEquals(new HardState(4, 7, 0), log.restored(SHARD).hardState());
    }

    @Test
    void nodeThatDropsAReplicaAdoptsTheHigherTermOfTheLeaderThatRemovedIt() {
        fillAndDrop(new EntryId(9, 6));
        assertEquals(new HardState(6, 0, 0), log.restored(SHARD).hardState());
    }

    @Test
    void nodeThatDroppedAShardReplicaRefusesToStartIfConfiguredToHoldAllShards() {
        fillAndDrop(new EntryId(9, 4));
        ReplicaFloors floors = ReplicaFloors.read(device);
        floors.check(log, Set.of(SHARD), Set.of(SHARD), INITIAL_VOTER, INITIAL_VOTER);
        String message = assertThrows(
                        DeploymentRejectedException.class,
                        () -> floors.check(log, Set.of(SHARD), Set.of(), INITIAL_VOTER, INITIAL_VOTER))
                .getMessage();
        assertTrue(message.contains("MUSTER-0932"), message);
    }

    @Test
    void joiningNodeIsBarredFromVotingInAShardUntilItIsAdmitted() {
        NodeMetadata joiner = NodeMetadata.fresh(1, true);
        assertEquals(ReplicaFloors.NONE, ReplicaFloors.read(device).floor(SHARD));
        ReplicaFloors.read(device).check(log, Set.of(SHARD), Set.of(SHARD), joiner, joiner);
        assertEquals(0, ReplicaFloors.read(device).floor(SHARD));
    }

    @Test
    void corruptShardPlacementFileFailsStartupUnlessTheLogWasJustCreated() {
        fillAndDrop(new EntryId(9, 4));
        try (LogDevice.File file = device.open("placement.state")) {
            file.write(30, ByteBuffer.wrap(new byte[] {1}));
        }
        assertEquals(
                StorageException.Reason.CORRUPT,
                assertThrows(StorageException.class, () -> ReplicaFloors.recover(device, log, false))
                        .reason());
        assertEquals(
                ReplicaFloors.NONE,
                ReplicaFloors.recover(device, new MemoryLog(), true).floor(SHARD));
    }
}
