package io.muster.node.release;

import io.muster.node.state.OutcomeFile;
import io.muster.node.state.WriteOutcome;
import io.muster.question.Asked;
import io.muster.raft.Entry;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * Collects what this node and the reachable members have recorded about some entries. This node may have been on
 * standby, or behind the one that answered the callers. Confined to one thread at a time.
 */
final class RecordedOutcomes {
    /** The maximum number of outcomes in one answer. */
    static final int PAGE = 1 << 16;

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final List<Entry> entries;
    private final long[] outcomes;
    private final BitSet contradicted = new BitSet();
    private final List<Request> requests = new ArrayList<>();

    private record Request(int position, Asked<byte[]> answer) {}

    /** Reads this node's file, and asks the members. */
    RecordedOutcomes(ReleasedGroup group, List<Entry> entries, Runnable wake) {
        this.entries = entries;
        this.outcomes = new long[entries.size()];
        for (int at = Math.max(0, entries.size() - OutcomeFile.SLOTS); at < entries.size(); at += PAGE) {
            long first = entries.get(at).index();
            int count = Math.min(PAGE, entries.size() - at);
            add(at, group.outcomes().read(first, count));
            for (String member : group.names(group.peers(_ -> true))) {
                Asked<byte[]> answer = ReleaseRequests.askOutcomes(group, member, first, count, TIMEOUT);
                requests.add(new Request(at, answer));
                var _ = answer.later().thenRun(wake);
            }
        }
    }

    /** Returns whether each request has been answered or has failed. */
    boolean collect() {
        while (!requests.isEmpty() && requests.getLast().answer.isDone()) {
            Request done = requests.removeLast();
            byte[] slots = ReleaseRequests.outline(done.answer);
            if (slots != null) {
                add(done.position, slots);
            }
        }
        return requests.isEmpty();
    }

    private void add(int position, byte[] slots) {
        LongBuffer in = ByteBuffer.wrap(slots).asLongBuffer();
        for (int at = position; at < outcomes.length && in.hasRemaining(); at++) {
            long outcome = in.get();
            if (WriteOutcome.belongsTo(outcome, entries.get(at))) {
                if (outcomes[at] != WriteOutcome.UNKNOWN && outcomes[at] != outcome) {
                    contradicted.set(at);
                }
                outcomes[at] = outcome;
            }
        }
    }

    /** Returns the outcome of one of the entries. It is unknown if replicas have differed in it. */
    long at(long index) {
        int position = (int) (index - entries.getFirst().index());
        return contradicted.get(position) ? WriteOutcome.UNKNOWN : outcomes[position];
    }
}
