package io.muster.node.release;

import io.muster.codec.Packer;
import io.muster.codec.Unpacker;
import io.muster.node.groups.LocalGroup;
import io.muster.node.state.SnapshotMarks;
import io.muster.raft.SnapshotMark;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends and answers the requests between nodes that releases need. A request is a sequence of MessagePack values: the
 * operation, the group's id, and the arguments.
 *
 * <pre>
 * 1 release                        the release of the node, or 0 if it lacks the key
 * 2 snapshot, int least index      int index, int term, bin members of its newest snapshot; or nothing
 * 3 read, 4 rest of an answer      see {@link ReplicaReads}
 * </pre>
 */
final class ReleaseRequests {

    static final String TOPIC = "muster.release";
    static final int READ = 3;
    static final int REST = 4;

    private static final int RELEASE = 1;
    private static final int SNAPSHOT = 2;
    private static final Duration SNAPSHOT_TIMEOUT = Duration.ofMinutes(1);

    private final Map<Integer, ReleasedGroup> groups;
    private final boolean enabled;
    private final Map<Integer, LocalGroup> readable;
    private final ReplicaReads reads;

    /** The {@code readable} groups are all those of the application, also without releases. */
    ReleaseRequests(
            Map<Integer, ReleasedGroup> groups,
            Map<Integer, LocalGroup> readable,
            ReplicaReads reads,
            boolean enabled) {
        this.readable = readable;
        this.reads = reads;
        this.groups = groups;
        this.enabled = enabled;
    }

    static CompletableFuture<byte[]> send(
            RemoteGroup group, String node, int operation, Duration timeout, Consumer<Packer> arguments) {
        return group.requests().send(node, TOPIC, encode(group.id(), operation, arguments), timeout);
    }

    private static CompletableFuture<byte[]> send(
            ReleasedGroup group, String node, int operation, Duration timeout, Consumer<Packer> arguments) {
        return group.requests().send(node, TOPIC, encode(group.id(), operation, arguments), timeout);
    }

    private static byte[] encode(int group, int operation, Consumer<Packer> arguments) {
        Packer out = new Packer();
        out.integer(operation);
        out.integer(group);
        arguments.accept(out);
        return out.toByteArray();
    }

    static CompletableFuture<byte[]> askRelease(ReleasedGroup group, String node, Duration timeout) {
        return group.host().system().withCallbacks(() -> send(group, node, RELEASE, timeout, out -> {}));
    }

    static long release(byte[] answer) {
        return new Unpacker(answer).integer();
    }

    /** Asks a replica for the header of a snapshot that covers an index. The replica takes one if it has none. */
    static CompletableFuture<byte[]> askSnapshot(ReleasedGroup group, String node, long least) {
        return group.host()
                .system()
                .withCallbacks(() -> send(group, node, SNAPSHOT, SNAPSHOT_TIMEOUT, out -> out.integer(least)));
    }

    static @Nullable SnapshotMark mark(byte[] answer) {
        return SnapshotMarks.decode(answer);
    }

    CompletableFuture<byte[]> answer(byte[] request) {
        Unpacker in = new Unpacker(request);
        int operation = in.integer(RELEASE, REST);
        int id = in.integer(Integer.MIN_VALUE, Integer.MAX_VALUE);
        LocalGroup local = readable.get(id);
        if (local != null && operation >= READ) {
            return operation == READ ? reads.read(local, in) : CompletableFuture.completedFuture(reads.rest(in));
        }
        ReleasedGroup group = groups.get(id);
        if (group == null) {
            throw new IllegalArgumentException("this node has no such group with releases");
        }
        return switch (operation) {
            case RELEASE -> {
                Packer out = new Packer();
                out.integer(enabled ? group.own() : 0);
                yield CompletableFuture.completedFuture(out.toByteArray());
            }
            default ->
                group.snapshotIndex() >= in.integer() || !group.view().replica()
                        ? CompletableFuture.completedFuture(newest(group))
                        : group.takeSnapshot().thenApply(stored -> newest(group));
        };
    }

    private static byte[] newest(ReleasedGroup group) {
        return SnapshotMarks.encode(group.newestSnapshot());
    }
}
