package io.muster.node.call;

import io.muster.CommandId;
import io.muster.MusterException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A node's capacity as one kind of call sees it, such as the reads of one group. The first few calls of that kind pass
 * even if others have filled the node.
 */
final class ReservedSlots implements CallSlots {
    private static final int RESERVES_PER_LIMIT = 128;

    private final CallLimiter node;
    private final long reserveBytes;

    /** The least that a call counts for, so that one sum bounds both the calls and the bytes. */
    private final long callBytes;

    private final AtomicLong open = new AtomicLong();

    ReservedSlots(CallLimiter node, int callsMax, long bytesMax) {
        this.node = node;
        this.reserveBytes = bytesMax / RESERVES_PER_LIMIT;
        this.callBytes = Math.ceilDiv(bytesMax, callsMax);
    }

    @Override
    public @Nullable MusterException enter(int size, @Nullable CommandId id) {
        return passes(size) ? null : counted(size, node.enter(size, id));
    }

    @Override
    public @Nullable MusterException enter(int size, @Nullable CommandId id, long deadline) {
        return passes(size) ? null : counted(size, node.enter(size, id, deadline));
    }

    private boolean passes(int size) {
        return open.addAndGet(Math.max(size, callBytes)) <= reserveBytes && node.enterReserve(size);
    }

    private @Nullable MusterException counted(int size, @Nullable MusterException refusal) {
        if (refusal != null) {
            open.addAndGet(-Math.max(size, callBytes));
        }
        return refusal;
    }

    @Override
    public void leave(int size) {
        open.addAndGet(-Math.max(size, callBytes));
        node.leave(size);
    }

    @Override
    public boolean isHalfFull() {
        return node.isHalfFull();
    }
}
