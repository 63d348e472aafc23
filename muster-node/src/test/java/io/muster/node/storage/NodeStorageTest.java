package io.muster.node.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterConfig;
import io.muster.StorageException;
import io.muster.log.LogDevice;
import io.muster.node.fixture.Cluster;
import io.muster.node.peer.MemberInfo;
import io.muster.node.threads.NodeEnvironment;
import io.muster.raft.Entry;
import io.muster.raft.EntryKind;
import io.muster.raft.HardState;
import io.muster.raft.Membership;
import io.muster.raft.Payload;
import io.muster.raft.Write;
import io.muster.spi.Storage;
import io.muster.wire.ClusterId;
import io.muster.wire.NodeKey;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeStorageTest {
    @TempDir
    Path directory;

    /** A disk on which opening the identity file fails after a number of successes. */
    private static final class Failing implements LogDevice {
        private final LogDevice device;
        private int opens;

        Failing(LogDevice device, int opens) {
            this.device = device;
            this.opens = opens;
        }

        @Override
        public File open(String name) {
            if (name.equals("node.id") && opens-- == 0) {
                throw new UncheckedIOException(new IOException("input/output error"));
            }
            return device.open(name);
        }

        @Override
        public List<String> list(String name) {
            return device.list(name);
        }

        @Override
        public File create(String name, long size) {
            return device.create(name, size);
        }

        @Override
        public void rename(String from, String to) {
            device.rename(from, to);
        }

        @Override
        public void delete(String name) {
            device.delete(name);
        }

        @Override
        public void forceDirectory(String name) {
            device.forceDirectory(name);
        }

        @Override
        public boolean exists(String name) {
            return device.exists(name);
        }
    }

    /** Guards against: a node killed while joining bootstraps a group with a different first entry. */
    @Test
    void joiningNodeWritesNoInitialLogEntryForGroupsThatTheClusterAlreadyHas() {
        MusterConfig config = Cluster.of(directory, 1).config(0);
        NodeStorage.Origin joins = NodeStorage.Origin.joining(new ClusterId(1, 2));
        NodeStorage first =
                NodeStorage.open(config, joins, List.of(1, 2), Set.of(), NodeEnvironment.REAL, Storage.STANDARD);
        Payload members = InitialVoters.of(List.of("n1", "n7")).first().payload();
        // The leader of the first group has already sent its first entry.
        first.log().write(List.of(new Write.Append(1, 2, List.of(new Entry(1, 1, EntryKind.CONFIG, members)))));
        first.log().force();
        first.close();

        NodeStorage again =
                NodeStorage.open(config, joins, List.of(1, 2, 3), Set.of(), NodeEnvironment.REAL, Storage.STANDARD);
        assertEquals(0, again.restored(2).terms().lastIndex());
        assertEquals(0, again.restored(3).terms().lastIndex(), "these may be the members of long ago");
        long data = again.metadata().metadata().directoryId();
        Payload named = Membership.decode(members)
                .with(List.of(new Membership.Change(
                        NodeKey.of("n1"),
                        Membership.Standing.VOTER,
                        MemberInfo.of("n1").withDirectoryId(data).encode())))
                .encode();
        List<Write> batch = new ArrayList<>();
        for (int group = 1; group <= 3; group++) {
            batch.add(new Write.Append(group, 3, List.of(new Entry(group == 1 ? 2 : 1, 1, EntryKind.CONFIG, named))));
            batch.add(new Write.SaveHardState(group, 4, new HardState(1, 0, 1)));
        }
        again.log().write(batch);
        again.log().force();
        again.close();

        NodeStorage third =
                NodeStorage.open(config, joins, List.of(1, 2, 3, 4), Set.of(), NodeEnvironment.REAL, Storage.STANDARD);
        assertEquals(0, third.restored(4).terms().lastIndex(), "the first group has not committed that");
        third.log().write(List.of(new Write.SaveHardState(1, 5, new HardState(1, 0, 2))));
        third.log().force();
        third.close();

        NodeStorage last =
                NodeStorage.open(config, joins, List.of(1, 2, 3, 5), Set.of(), NodeEnvironment.REAL, Storage.STANDARD);
        assertEquals(members, last.restored(5).configs().getFirst().payload(), "the application has it only since now");
        last.close();
    }

    @Test
    void unreadableIdentityFileIsReportedAsAStorageFailure() {
        MusterConfig config = Cluster.of(directory, 1).config(0);
        NodeStorage.Origin initialVoters = NodeStorage.Origin.bootstrapping(InitialVoters.of(List.of("n1")), "muster");
        NodeStorage.open(config, initialVoters, List.of(1), Set.of(), NodeEnvironment.REAL, Storage.STANDARD)
                .close();
        for (int opens = 0; opens < 2; opens++) {
            int good = opens;
            NodeEnvironment failing = new NodeEnvironment() {
                @Override
                public LogDevice device(Path path) {
                    return new Failing(NodeEnvironment.super.device(path), good);
                }
            };
            StorageException refused = assertThrows(
                    StorageException.class,
                    () -> NodeStorage.open(config, initialVoters, List.of(1), Set.of(), failing, Storage.STANDARD));
            assertEquals(StorageException.Reason.FAILED, refused.reason());
            String message = String.valueOf(refused.getMessage());
            assertTrue(message.contains("node.id at offset 0") && message.contains("input/output error"), message);
        }
    }
}
