package io.muster.node.release;

import io.muster.codec.Packer;
import io.muster.codec.Unpacker;
import io.muster.node.remote.ReplicaReads;
import io.muster.node.resync.Resync;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Sends and answers the requests between nodes that releases need. They share the topic of {@link ReplicaReads}.
 *
 * <pre>
 * 1 release                        the release of the node, or 0 if it lacks the key
 * 2 snapshot, int least index      how earlier versions ask for {@link Resync#answer}
 * </pre>
 */
final class ReleaseRequests {
    private static final int RELEASE = 1;

    private ReleaseRequests() {}

    static CompletableFuture<byte[]> askRelease(ReleasedGroup group, String node, Duration timeout) {
        byte[] request = ReplicaReads.request(group.id(), RELEASE, out -> {});
        return group.host().system().withCallbacks(() -> group.requests()
                .send(node, ReplicaReads.TOPIC, request, timeout));
    }

    static long release(byte[] answer) {
        return new Unpacker(answer).integer();
    }

    /** Answers a request whose operation and group have been read. */
    static CompletableFuture<byte[]> answer(ReleasedGroup group, boolean enabled, int operation, Unpacker in) {
        if (operation != RELEASE) {
            return Resync.answer(group, in.integer());
        }
        Packer out = new Packer();
        out.integer(enabled ? group.own() : 0);
        return CompletableFuture.completedFuture(out.toByteArray());
    }
}
