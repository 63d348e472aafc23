package io.muster.node.call;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.CommandId;
import io.muster.node.groups.GroupFactory;
import io.muster.node.threads.NodeEnvironment;
import io.muster.raft.EntryKind;
import org.junit.jupiter.api.Test;

/** Calls that arrive while their group is being deleted. */
class GroupLifetimeTest {
    private final GroupLifetime lifetime = new GroupLifetime("tenant");

    private static WriteCall call() {
        CommandId id = new CommandId(2, 3);
        WriteCall.Options options =
                new WriteCall.Options(EntryKind.COMMAND, new byte[1], id, null, false, Long.MAX_VALUE, true, null);
        return new WriteCall(-7, options, new CallFuture<>(NodeEnvironment.REAL), null);
    }

    @Test
    void queuedCallFailsAtOnceWhenItsGroupIsDeleted() {
        WriteCall call = call();
        lifetime.answer(call);
        assertFalse(call.settled());
        lifetime.end();
        lifetime.answer(call);
        assertTrue(call.settled());
    }

    /** The call may be in a log, so a definite failure would be wrong. */
    @Test
    void deletingAGroupDoesNotImmediatelyFailACallThatHasReachedTheEventLoop() {
        WriteCall call = call();
        call.order = 1;
        lifetime.end();
        lifetime.answer(call);
        assertFalse(call.settled());
    }

    /** A thousand groups with 64 MiB each would exhaust the heap. */
    @Test
    void theMemoryForCachingLogEntriesIsDividedAmongTheGroups() {
        long budget = 400L << 20;
        assertEquals(64L << 20, GroupFactory.share(64 << 20, budget, 1));
        assertEquals(40L << 20, GroupFactory.share(64 << 20, budget, 10));
        assertEquals(budget / 1000, GroupFactory.share(64 << 20, budget, 1000));
        assertEquals(64 << 10, GroupFactory.share(64 << 20, 25 << 20, 1000), "an eighth of a heap of 512 MiB");
    }
}
