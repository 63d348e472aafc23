package io.muster.node.call;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.CommandId;
import io.muster.node.env.NodeEnvironment;
import io.muster.node.groups.GroupFactory;
import io.muster.raft.EntryKind;
import org.junit.jupiter.api.Test;

/** Who answers a call that comes while its group ends. */
class GroupLifetimeTest {
    private final GroupLifetime lifetime = new GroupLifetime("tenant");

    private static WriteCall call() {
        CommandId id = new CommandId(2, 3);
        WriteCall.Options options =
                new WriteCall.Options(EntryKind.COMMAND, new byte[1], id, null, false, Long.MAX_VALUE, true, null);
        return new WriteCall(-7, options, new CallFuture<>(NodeEnvironment.REAL), null);
    }

    @Test
    void aCallThatTheLoopWillNeverSeeIsAnsweredAtOnce() {
        WriteCall call = call();
        lifetime.answer(call);
        assertFalse(call.settled());
        lifetime.end();
        lifetime.answer(call);
        assertTrue(call.settled());
    }

    /** It may be in a log: to say that nothing has happened would be wrong. */
    @Test
    void aCallThatTheLoopHasTakenIsLeftToIt() {
        WriteCall call = call();
        call.order = 1;
        lifetime.end();
        lifetime.answer(call);
        assertFalse(call.settled());
    }

    /** A thousand of them that keep 64 MiB each would fill any heap. */
    @Test
    void groupsShareTheMemoryForTheNewestEntries() {
        long room = 400L << 20;
        assertEquals(64L << 20, GroupFactory.share(64 << 20, room, 1));
        assertEquals(40L << 20, GroupFactory.share(64 << 20, room, 10));
        assertEquals(room / 1000, GroupFactory.share(64 << 20, room, 1000));
        assertEquals(64 << 10, GroupFactory.share(64 << 20, 25 << 20, 1000), "an eighth of a heap of 512 MiB");
    }
}
