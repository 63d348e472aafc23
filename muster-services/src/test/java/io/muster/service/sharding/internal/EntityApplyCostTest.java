package io.muster.service.sharding.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.muster.service.LogEntry;
import io.muster.service.entity.internal.inbox.Address;
import io.muster.service.entity.internal.inbox.InboxCommand;
import io.muster.service.entity.internal.inbox.Inboxes;
import io.muster.service.entity.internal.inbox.Replies;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.ServiceState;
import java.lang.management.ManagementFactory;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Counts what one replica allocates for the two entries of a persisted call. */
@Tag("slow")
class EntityApplyCostTest {
    /** More than a shard keeps replies for. */
    private static final int CALLS = 20_000;

    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final Bytes VALUE = Bytes.of(new byte[] {1, 2, 3});

    private final ShardState state = new ShardState(new ShardId("default", 3), List.of(Inboxes.PART));
    private long allocated;

    private Inboxes.Receipt apply(InboxCommand command, long millis) {
        ShardCommand run = new ShardCommand.Run(Inboxes.PART.name(), 0, Inboxes.PART.encode(command));
        LogEntry entry = LogEntry.at(millis);
        long before = THREADS.getCurrentThreadAllocatedBytes();
        ShardReply reply = state.apply(run, entry);
        allocated += THREADS.getCurrentThreadAllocatedBytes() - before;
        return Inboxes.PART.reply(reply);
    }

    /** Ends the calls of each millisecond in reverse order, so that their replies do not arrive sorted. */
    private void call(int from, int to) {
        state.apply(new ShardCommand.Upgrade(4), LogEntry.at(from));
        for (int millis = from; millis < to; millis += 2) {
            String first = enqueue(millis % 20, millis);
            String second = enqueue(millis % 20 + 1, millis);
            for (String id : List.of(second, first)) {
                apply(new InboxCommand.Done(id, Replies.Kind.RETURNED, VALUE, VALUE, List.of()), millis);
            }
        }
    }

    private String enqueue(int entity, long millis) {
        Address to = new Address("sum", "sum-" + entity);
        InboxCommand.Call call = new InboxCommand.Call(to, "add", VALUE, List.of(), Replies.BRIEFLY, null);
        return apply(new InboxCommand.Enqueue("", call, 0, 0), millis).id();
    }

    @Test
    void aCallAllocatesLittle() {
        call(0, CALLS);
        allocated = 0;
        call(CALLS, 2 * CALLS);
        assertTrue(allocated / CALLS <= 2_100, allocated / CALLS + " bytes for a call");
    }

    /** Replicas of different releases compare these numbers. */
    @Test
    void theDigestsAreThoseOfEarlierBuilds() {
        call(0, CALLS + 1);
        var handler = new ServiceState<>("shard", ShardCommand.class, ShardReply.class, state);
        long full = handler.digest();
        state.apply(new ShardCommand.Tick(), LogEntry.at(75_000));
        assertEquals(List.of(4092978465886888064L, 1569818097763705642L), List.of(full, handler.digest()));
    }
}
