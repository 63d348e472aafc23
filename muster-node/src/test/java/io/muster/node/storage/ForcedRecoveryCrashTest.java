package io.muster.node.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.DataDirectory.NewCluster;
import io.muster.DeploymentRejectedException;
import io.muster.MusterConfig;
import io.muster.log.CrashDevice;
import io.muster.log.IdentityFile;
import io.muster.log.LogDevice;
import io.muster.node.fixture.Cluster;
import io.muster.node.threads.NodeEnvironment;
import io.muster.raft.Entry;
import io.muster.raft.EntryKind;
import io.muster.raft.HardState;
import io.muster.raft.Membership;
import io.muster.raft.Payload;
import io.muster.raft.Restored;
import io.muster.raft.Write;
import io.muster.spi.Storage;
import io.muster.wire.ClusterId;
import io.muster.wire.NodeKey;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Simulates a power failure at each disk operation of a forced recovery. */
@Tag("slow")
class ForcedRecoveryCrashTest {
    private static final Path NOWHERE = Path.of("nowhere");
    private static final List<Integer> GROUPS = List.of(1, 7);
    private static final int LAST = 30;

    private final MusterConfig config = Cluster.of(NOWHERE, 3)
            .with("muster.log.segment-size", "1MiB")
            .with("muster.limits.command-size", "64KiB")
            .config(0);
    private final NodeStorage.Origin initialVoters =
            NodeStorage.Origin.bootstrapping(InitialVoters.of(List.of("n1", "n2", "n3")), "muster");

    private static NodeEnvironment on(LogDevice device) {
        return new NodeEnvironment() {
            @Override
            public LogDevice device(Path directory) {
                return device;
            }

            @Override
            public Runnable lock(Path directory) {
                return () -> {};
            }
        };
    }

    private NodeStorage start(LogDevice device) {
        return NodeStorage.open(config, initialVoters, GROUPS, Set.of(), on(device), Storage.STANDARD);
    }

    /** Returns the disk of a node whose last entries were not known to be committed. */
    private CrashDevice used() {
        CrashDevice device = new CrashDevice();
        NodeStorage storage = start(device);
        List<Entry> entries = new ArrayList<>();
        for (int i = 2; i <= LAST; i++) {
            entries.add(new Entry(i, 3, EntryKind.COMMAND, Payload.wrap(new byte[i])));
        }
        for (int group : GROUPS) {
            storage.log()
                    .write(List.of(
                            new Write.Append(group, 1, entries),
                            new Write.SaveHardState(group, 2, new HardState(5, NodeKey.of("n2"), LAST - 4))));
        }
        storage.log().force();
        // Copies the disk without a clean stop, as after a crash.
        return device.copy();
    }

    private static NewCluster recover(CrashDevice device) {
        return new ForcedRecovery(device, IdentityFile.peek(device).orElseThrow(), on(device))
                .recover(Storage.STANDARD, NOWHERE);
    }

    /** Asserts that the node holds all entries, and returns whether it is the only voter. */
    private static boolean isAlone(NodeStorage storage, int group) {
        Restored held = storage.restored(group);
        assertEquals(
                LAST - 1, storage.log().read(group, 2, LAST, Long.MAX_VALUE).size());
        Membership members = Membership.decode(held.configs().getLast().payload());
        boolean alone = members.members().size() == 1;
        if (alone) {
            assertEquals(held.terms().lastIndex(), held.hardState().commit(), "all that it holds is committed");
            assertTrue(held.hardState().term() > 5, "no vote is given twice");
        }
        return alone;
    }

    @Test
    void aForcedRecoveryCanBeCompletedAfterACrashAtAnyStep() {
        CrashDevice before = used();
        SplittableRandom random = new SplittableRandom(7);
        int refused = 0;
        boolean crashed = true;
        for (int operations = 0; crashed; operations++) {
            CrashDevice device = before.copy();
            device.crashAfter(operations);
            try {
                recover(device);
                device.crashAfter(Integer.MAX_VALUE);
                crashed = false;
            } catch (CrashDevice.Crash powerFailure) {
                device.restart(random, 4);
            }
            refused += assertOldOrNewOrRefused(device.copy()) ? 0 : 1;

            NewCluster made = recover(device);
            assertEquals(GROUPS.size(), made.groups().size());
            NodeStorage storage = start(device);
            assertEquals(made.clusterId(), storage.cluster().toString());
            GROUPS.forEach(group -> assertTrue(isAlone(storage, group)));
            assertTrue(storage.metadata().metadata().peers().isEmpty());
            storage.close();
        }
        assertNotEquals(0, refused);
    }

    /**
     * Asserts that the device holds either the old or the new cluster. Returns false if the node refuses to start from
     * it.
     */
    private boolean assertOldOrNewOrRefused(CrashDevice device) {
        NodeStorage storage;
        try {
            storage = start(device);
        } catch (DeploymentRejectedException halfMade) {
            assertTrue(String.valueOf(halfMade.getMessage()).contains("interrupted. Repeat it"), halfMade::toString);
            return false;
        }
        ClusterId cluster = Objects.requireNonNull(storage).cluster();
        for (int group : GROUPS) {
            assertEquals(!cluster.equals(initialVoters.cluster()), isAlone(storage, group));
        }
        storage.close();
        return true;
    }
}
