package io.muster.service.lock.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.muster.service.LogEntry;
import io.muster.service.internal.Tables;
import io.muster.service.internal.coordination.CoordinationReply;
import io.muster.service.internal.coordination.LockCommand;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LockTableTest {
    private static final String NAME = Namespace.LOCK.qualify("export");

    private final LockTable table = new LockTable(new Tables(), (name, context) -> {});

    private CoordinationReply apply(LockCommand command) {
        return table.apply(command, LogEntry.at(0));
    }

    private long open(String node, long replaces) {
        return assertInstanceOf(CoordinationReply.Opened.class, apply(new LockCommand.Open(node, 3000, replaces)))
                .lease();
    }

    private CoordinationReply acquire(long lease, long request, int permits) {
        return apply(new LockCommand.Acquire(lease, request, NAME, permits, false));
    }

    @Test
    void aRenewalThatOvertakesTheExpiryKeepsTheLease() {
        long lease = open("n1", 0);
        apply(new LockCommand.Renew(lease));

        assertEquals(new CoordinationReply.Stale(), apply(new LockCommand.Expire(lease, 0)));
        assertEquals(Set.of(lease), table.leases().keySet());
        apply(new LockCommand.Expire(lease, 1));
        assertEquals(Map.of(), table.leases());
    }

    @Test
    void aDelayedRequestForALeaseDoesNotEndANewerOne() {
        long first = open("n1", 0);
        long second = open("n1", first);
        acquire(second, 1, 1);

        assertEquals(new CoordinationReply.Occupied(second), apply(new LockCommand.Open("n1", 3000, first)));
        assertEquals("n1", table.holder(NAME).orElseThrow().node());
    }

    @Test
    void aNameHasNoMoreHoldersThanPermits() {
        long lease = open("n1", 0);
        assertInstanceOf(CoordinationReply.Claimed.class, acquire(lease, 1, 2));
        assertInstanceOf(CoordinationReply.Claimed.class, acquire(lease, 2, 2));
        assertEquals(new CoordinationReply.Busy(), acquire(lease, 3, 2));
    }

    @Test
    void aRepeatedRequestGetsTheTokenOfItsFirstGrant() {
        long lease = open("n1", 0);
        CoordinationReply granted = assertInstanceOf(CoordinationReply.Claimed.class, acquire(lease, 1, 1));
        assertEquals(granted, acquire(lease, 1, 1));
        assertEquals(1, table.status(NAME).orElseThrow().holders().size());
    }
}
