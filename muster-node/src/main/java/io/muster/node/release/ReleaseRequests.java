package io.muster.node.release;

import io.muster.RequestException;
import io.muster.Requests;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.node.remote.ReplicaReads;
import io.muster.question.Asked;
import io.muster.question.Body;
import io.muster.question.Question;
import io.muster.question.Reply;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Sends and answers the requests between nodes that releases need. They share the topic of {@link ReplicaReads}.
 *
 * <pre>
 * 1 release, int wanted            the release of the node, 0 if it asks for none, or {@link #DOUBTFUL}; then the
 *                                  outline of the wanted release, if the node has it.
 *                                  If wanted is the negated release of the node, what {@link ReleaseLabels}
 *                                  encodes takes the place of the outline
 * 1 release, 0, int index, count   the release, and then those slots of the node's outcome file.
 * 1 release, 0, int index          the release, and then what {@link KeyCut#answer} writes
 * </pre>
 */
final class ReleaseRequests {
    /** Takes the place of the release of a node whose state must not become the base of the first release. */
    static final long DOUBTFUL = -1;

    private static final int RELEASE = 1;
    private static final Question<byte[], byte[]> REPLICA = new Question<>(ReplicaReads.TOPIC, Body.BYTES, Body.BYTES);

    private ReleaseRequests() {}

    /** Asks a node for its release, and for the outline of the release {@code wanted} unless that is 0. */
    static Asked<byte[]> askRelease(ReleasedGroup group, String node, long wanted, Duration timeout) {
        return ask(group, node, out -> out.integer(wanted), timeout);
    }

    /** Asks a node for the outcomes of some entries. In the answer, they take the place of the {@link #outline}. */
    static Asked<byte[]> askOutcomes(ReleasedGroup group, String node, long first, int count, Duration timeout) {
        return ask(group, node, out -> LongStream.of(0, first, count).forEach(out::integer), timeout);
    }

    /** Asks a node about its snapshot, and makes it get one that covers the index {@code least}. */
    static Asked<byte[]> askSnapshot(ReleasedGroup group, String node, long least, Duration timeout) {
        return ask(group, node, out -> LongStream.of(0, least).forEach(out::integer), timeout);
    }

    private static Asked<byte[]> ask(ReleasedGroup group, String node, Consumer<Packer> body, Duration timeout) {
        byte[] request = ReplicaReads.request(group.id(), RELEASE, body);
        return group.host().system().withCallbacks(() -> REPLICA.ask(group.requests(), node, request, timeout));
    }

    /** Returns the release that a node has named, or 0 if it has not answered. */
    static long release(Asked<byte[]> asked) {
        return asked.now()
                .answer()
                .map(answer -> new Unpacker(answer).integer())
                .orElse(0L);
    }

    /** Returns what follows the release in a node's answer, or null if nothing does or it has not answered. */
    static byte @Nullable [] outline(Asked<byte[]> asked) {
        if (!(asked.now() instanceof Reply.Answered<byte[]>(byte[] answer))) {
            return null;
        }
        Unpacker in = new Unpacker(answer);
        in.skip();
        return in.isAtEnd() ? null : in.binary();
    }

    /** Returns whether a node has answered, or has shown that it does not serve the request. */
    static boolean hasReplied(Asked<byte[]> asked) {
        Reply<byte[]> reply = asked.now();
        return !(reply instanceof Reply.Silent<?>) || reply.isSilent(RequestException.Reason.HANDLER_FAILED);
    }

    /** Answers a request. The caller has already read the operation and the group id from {@code in}. */
    static CompletableFuture<byte[]> answer(ReleaseAgent agent, OutlineFile outlines, Unpacker in) {
        ReleasedGroup group = agent.group();
        Packer out = new Packer();
        out.integer(!group.asksForReleases() ? 0 : group.state().hasDoubtfulReplay() ? DOUBTFUL : group.own());
        long wanted = in.integer();
        byte[] outline =
                wanted > 0 ? outlines.get(group.id(), wanted) : agent.labels().encode(-wanted);
        if (wanted == 0 && !in.isAtEnd()) {
            long index = in.integer();
            if (in.isAtEnd()) {
                agent.keys().answer(index, out, agent::wake);
            } else {
                out.binary(group.outcomes().read(index, in.integer(0, RecordedOutcomes.PAGE)));
            }
        } else if (outline != null && outline.length < Requests.BODY_BYTES_MAX - 1024) {
            out.binary(outline);
        }
        return CompletableFuture.completedFuture(out.toByteArray());
    }
}
