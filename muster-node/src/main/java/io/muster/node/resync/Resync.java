package io.muster.node.resync;

import io.muster.apply.entry.Envelope;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.duty.ExponentialBackoff;
import io.muster.node.groups.GroupAccess;
import io.muster.node.snapshots.SnapshotTask;
import io.muster.node.standing.ReplicaStanding;
import io.muster.raft.EntryId;
import io.muster.raft.Payload;
import io.muster.raft.SnapshotMark;
import io.muster.wire.NodeKey;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Downloads a snapshot of another replica into this node's store. Confined to its caller, which restores the snapshot
 * if it needs the state.
 *
 * <p>The request is the step {@link #STEP} of the topic {@link #TOPIC}. The answer is the index, term and members of a
 * snapshot, or nothing.
 */
public final class Resync {
    /** The topic of the request. */
    public static final String TOPIC = "muster.void";

    /** The name of the request within its topic. */
    public static final String STEP = "SNAPSHOT";

    /**
     * How long to wait for an answer. A request can be lost and a large snapshot takes long, so the timeout doubles.
     */
    private static final ExponentialBackoff ANSWER_TIMEOUT =
            ExponentialBackoff.doubling(Duration.ofSeconds(10), Duration.ofMinutes(1));

    private static final ExponentialBackoff RETRY =
            ExponentialBackoff.doubling(Duration.ofMillis(250), Duration.ofSeconds(8));

    private final GroupAccess group;
    private List<String> donors = List.of();
    private @Nullable CompletableFuture<byte[]> asked;
    private String donor = "";
    private int attempts;
    private int unanswered;
    private long nextAt;
    private long offeredAt;

    public Resync(GroupAccess group) {
        this.group = group;
        this.nextAt = group.now();
        this.offeredAt = nextAt;
    }

    /**
     * Answers a peer with the header of this node's newest snapshot. First takes a snapshot if none includes the index
     * {@code least} and this node can take one that does.
     */
    public static CompletableFuture<byte[]> answer(GroupAccess group, long least) {
        ReplicaStanding own = group.state().standing();
        boolean takes = own.givesSnapshot()
                && !own.isStandby()
                && group.snapshotIndex() < least
                && group.state().applied() >= least;
        return takes
                ? group.takeSnapshot().thenApply(_ -> header(group))
                : CompletableFuture.completedFuture(header(group));
    }

    private static byte[] header(GroupAccess group) {
        SnapshotMark mark = group.newestSnapshot();
        Packer out = new Packer();
        if (mark != null && group.state().standing().givesSnapshot()) {
            out.integer(mark.last().index());
            out.integer(mark.last().term());
            out.binary(mark.members().toArray());
        }
        return out.toByteArray();
    }

    /**
     * Takes the next step towards a snapshot that includes the index {@code least}: asks a member, or starts the
     * download.
     *
     * @param members the keys of the members to ask, in turn; those that may not give their state are left out
     * @param wake called when an answer has arrived
     */
    public void step(List<Long> members, long least, Runnable wake) {
        List<String> able = group.names(members.stream()
                .filter(key -> group.node().alive(key) && group.standingOf(key).givesSnapshot())
                .toList());
        CompletableFuture<byte[]> answer = asked;
        if (!Set.copyOf(able).equals(Set.copyOf(donors))) {
            donors = able;
            attempts = 0;
            nextAt = group.now();
        }
        if (answer != null && answer.isDone()) {
            unanswered = answer.isCompletedExceptionally() ? unanswered + 1 : 0;
            download(markIn(answer), least);
        } else if (answer != null) {
            offeredAt = group.now();
            asked = able.contains(donor) ? answer : null;
        } else if (!able.isEmpty() && group.now() - nextAt >= 0) {
            ask(least, wake);
        }
    }

    /** Returns for how long no member has offered a snapshot or worked on one. */
    public Duration idle() {
        return Duration.ofNanos(group.now() - offeredAt);
    }

    private void ask(long least, Runnable wake) {
        long commit = group.local().status().commit();
        if (commit < least) {
            // An idle group would never reach that index, so this appends a no-op: a session that expires at once.
            group.propose(Envelope.open(group.access().environment().random().nextLong(1, Long.MAX_VALUE), 1, commit));
            nextAt = group.now() + RETRY.first().toNanos();
            return;
        }
        donor = donors.get(attempts % donors.size());
        asked = request(group, donor, STEP, least, ANSWER_TIMEOUT.after(unanswered + 1));
        var _ = asked.whenComplete((_, _) -> wake.run());
    }

    static CompletableFuture<byte[]> request(
            GroupAccess group, String node, String step, long index, Duration timeout) {
        Packer out = new Packer();
        out.string(group.name());
        out.string(step);
        for (long number : new long[] {index, 1, 0, 0}) {
            out.integer(number);
        }
        return group.host()
                .system()
                .withCallbacks(() -> group.requests().send(node, TOPIC, out.toByteArray(), timeout));
    }

    private static @Nullable SnapshotMark markIn(CompletableFuture<byte[]> answer) {
        if (answer.isCompletedExceptionally()) {
            return null;
        }
        try {
            Unpacker in = new Unpacker(answer.resultNow());
            return new SnapshotMark(new EntryId(in.integer(), in.integer()), Payload.wrap(in.binary()));
        } catch (MalformedValueException declined) {
            return null;
        }
    }

    private void download(@Nullable SnapshotMark mark, long least) {
        if (mark != null && mark.last().index() >= least) {
            offeredAt = group.now();
            // Waits until the snapshot's entries are committed here. Only then does the Raft replica keep the snapshot
            // without restoring it.
            if (group.local().status().commit() < mark.last().index()) {
                return;
            }
            group.access()
                    .loop()
                    .snapshotWorker()
                    .offer(SnapshotTask.Offered.from(NodeKey.of(donor), group.id(), mark));
        }
        asked = null;
        nextAt = group.now() + RETRY.after(++attempts).toNanos();
    }
}
