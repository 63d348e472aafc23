package io.muster.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ClusterStatus;
import io.muster.raft.EntryKind;
import io.muster.raft.Payload;
import io.muster.testing.load.Caller;
import io.muster.testing.load.KeyValue;
import io.muster.testing.sim.Failpoint;
import io.muster.testing.sim.Frames;
import io.muster.testing.sim.SimData;
import io.muster.testing.sim.SimDisk;
import io.muster.testing.sim.SimNetwork;
import io.muster.testing.sim.SimNode;
import io.muster.testing.sim.SimOptions;
import io.muster.wire.Call;
import io.muster.wire.FrameCodec;
import io.muster.wire.FrameLimits;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Regression tests for bugs of other Raft implementations that need whole nodes instead of a script. */
class KnownRaftBugsScenarioTest {
    private final SimCluster cluster = SimCluster.start(7, SimOptions.THREE_NODES.withSnapshots(10));
    private final Caller caller = cluster.caller();
    private final SimNode leader = cluster.leader();
    private final SimNode follower = cluster.otherThan(leader);
    private final SimNode third = cluster.otherThan(leader, follower);

    private long write(SimNode node) {
        Caller.Write write = caller.write(node, 0);
        cluster.await("a write", 5_000, write::acknowledged);
        return write.value();
    }

    private long read(SimNode node) {
        Caller.Read read = caller.read(node, 0);
        cluster.await("a read", 10_000, read::answered);
        return read.value();
    }

    private void start(SimNode node) {
        node.start();
        cluster.await(node.name() + " to run", 1_000, node::running);
    }

    @Test
    void aNodeThatLostAcknowledgedEntriesDoesNotHelpElectACandidateThatLacksThem() {
        write(leader);
        follower.crash(SimDisk.Loss.NONE);
        SimData.Backup shorter = follower.data().backup();
        start(follower);
        cluster.run(1_000);
        third.crash(SimDisk.Loss.NONE);
        long value = write(leader);
        cluster.powerLoss(List.of(leader, follower));
        follower.data().restore(shorter);
        start(follower);
        start(third);
        cluster.run(10_000);
        assertFalse(follower.leads() || third.leads());
        start(leader);
        cluster.awaitLeading(leader);
        assertEquals(value, read(leader));
    }

    @Test
    void aDeposedLeaderServesNoStaleRead() {
        write(leader);
        cluster.isolate(leader);
        leader.pause(60_000_000);
        SimNode next = cluster.leaderOtherThan(leader, 5_000);
        long value = write(next);
        next.crash(SimDisk.Loss.ALL);
        leader.resume();
        assertTrue(leader.leads(), "it has not noticed yet");
        Caller.Read read = caller.read(leader, 0);
        cluster.run(3_000);
        assertFalse(read.answered());
        cluster.world().network().heal();
        cluster.leader();
        assertEquals(value, read(leader));
        cluster.converge();
    }

    @Test
    void theTargetOfALeadershipTransferIsElectedAlthoughTheOldLeaderIsAlive() {
        write(leader);
        long term = cluster.term();
        leader.call(running -> {
            running.administration().transfer("default", follower.name(), Duration.ofMillis(200));
            return true;
        });
        assertTrue(follower.leads());
        assertEquals(term + 1, cluster.term());
    }

    @Test
    void aFollowerReadWaitsUntilItsIndexIsApplied() {
        follower.slowness().apply(2_000_000);
        long value = write(leader);
        assertEquals(0, cluster.valueAt(follower, 0), "it is behind");
        assertEquals(value, read(follower));
    }

    @Test
    void aForwardedWriteIsAppendedOnce() {
        write(follower); // Opens the node's session.
        cluster.run(3_000);
        long last = leader.status().last();
        write(follower);
        cluster.run(3_000);
        assertEquals(last + 1, leader.status().last());
    }

    @Test
    void theClusterRecoversFromPowerLossesThatTearAnUnsyncedBatch() {
        for (int round = 0; round < 10; round++) {
            losePowerAt(Failpoint.FORCE_BATCH);
        }
        assertTrue(cluster.world().counts().of("disk: writes torn") > 0);
    }

    @Test
    void aCrashDuringCompactionNeitherRepeatsNorSkipsEntries() {
        List.of(
                        Failpoint.FORCE_SNAPSHOT,
                        Failpoint.FORCE_SNAPSHOT_DIRECTORY,
                        Failpoint.DELETE_SNAPSHOT,
                        Failpoint.COMPACT_LOG)
                .forEach(this::losePowerAt);
    }

    @Test
    void aNodeWithACompactedLogButNoSnapshotRefusesToStartAndSaysWhy() {
        for (int i = 0; i < 50; i++) {
            write(leader);
        }
        cluster.run(3_000);
        follower.crash(SimDisk.Loss.NONE);
        SimData.Backup whole = follower.data().backup();
        follower.disk().damage().files().stream()
                .filter(file -> file.endsWith(".snap"))
                .forEach(follower.disk()::delete);
        follower.start();
        cluster.run(1_000);
        assertFalse(follower.running());
        assertTrue(follower.trouble().contains("no snapshot reaches that far"), follower.trouble());
        long value = write(leader);
        follower.data().restore(whole);
        start(follower);
        cluster.converge();
        assertEquals(value, read(follower));
    }

    @Test
    void aCrashDuringSegmentCreationOrReuseRevivesNoOldEntries() {
        List.of(
                        Failpoint.WRITE_HEADER,
                        Failpoint.RENAME_SEGMENT,
                        Failpoint.RECYCLE_SEGMENT,
                        Failpoint.CLEAR_SEGMENT,
                        Failpoint.FORCE_LOG_DIRECTORY)
                .forEach(this::losePowerAt);
    }

    @Test
    void aReplicaThatRunsOutOfMemoryOnACommandStopsApplyingInsteadOfSkippingIt() {
        long before = write(leader);
        cluster.converge();
        long applied = follower.status().applied();
        assertInstanceOf(KeyValue.class, follower.state(0)).exhaust();
        write(leader);
        long value = write(leader);
        cluster.run(3_000);
        assertEquals(applied, follower.status().applied());
        assertEquals(before, cluster.valueAt(follower, 0));
        String reason = String.valueOf(follower.<ClusterStatus>call(running -> running.status("default")));
        assertTrue(reason.contains("MUSTER-0402"), reason);
        follower.crash(SimDisk.Loss.NONE);
        start(follower);
        cluster.converge();
        assertEquals(value, read(follower));
    }

    /** Counts how often it is instantiated, to detect deserialization. */
    private record Gadget() implements Serializable {
        static final AtomicInteger MADE = new AtomicInteger();

        Gadget {
            MADE.incrementAndGet();
        }
    }

    @Test
    void aSerializedJavaObjectFromAMemberIsRefusedWithoutDeserialization() throws IOException {
        ByteArrayOutputStream gadget = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(gadget)) {
            out.writeObject(new Gadget());
        }
        int made = Gadget.MADE.get();
        cluster.run(3_000);
        long last = leader.status().last();
        List<Call.Reply> replies = new ArrayList<>();
        cluster.world().network().filter((from, to, frame) -> {
            if (!Frames.isMessage(frame)
                    && FrameCodec.decodeCall(ByteBuffer.wrap(frame), FrameLimits.DEFAULT) instanceof Call.Reply reply) {
                replies.add(reply);
            }
            return true;
        });
        for (EntryKind kind : List.of(EntryKind.COMMAND, EntryKind.SESSION, EntryKind.CONFIG)) {
            Call call = new Call.Propose(1, kind.code(), 1_000, kind.code(), Payload.wrap(gadget.toByteArray()));
            ByteBuffer frame = ByteBuffer.allocate(FrameCodec.sizeOf(call));
            FrameCodec.encode(call, frame);
            cluster.world().network().send(follower.index(), leader.index(), SimNetwork.BULK, frame.array());
        }
        cluster.await("three answers", 1_000, () -> replies.size() == 3);
        replies.forEach(reply -> assertEquals(Call.Reply.REFUSED, reply.outcome()));
        assertEquals(made, Gadget.MADE.get());
        assertEquals(last, leader.status().last());
        write(follower);
        cluster.converge();
    }

    /** Cuts the follower's power at a failpoint, and checks that it restarts and converges with the others. */
    private void losePowerAt(Failpoint place) {
        follower.crashAt(place, 0, SimDisk.Loss.RANDOM);
        for (int i = 0; i < 100 && follower.running(); i++) {
            // a batch of several sectors
            for (int key = 0; key < 20; key++) {
                caller.write(leader, key);
            }
            cluster.run(100);
        }
        assertFalse(follower.running(), place.label());
        start(follower);
        cluster.converge();
    }

    @Test
    void aLeaderStepsDownWhileItsLogThreadHangs() {
        write(leader);
        leader.stallDisk(Long.MAX_VALUE / 2);
        caller.write(leader, 1);
        cluster.isolate(leader);
        cluster.await("it to step down", 3_000, () -> !leader.leads());
        assertTrue(leader.running());
        long value = write(cluster.leaderOtherThan(leader, 5_000));
        leader.stallDisk(0);
        cluster.world().network().heal();
        cluster.converge();
        assertEquals(value, read(leader));
    }
}
