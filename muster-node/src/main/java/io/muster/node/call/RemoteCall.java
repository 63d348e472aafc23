package io.muster.node.call;

import io.muster.raft.EntryKind;
import io.muster.raft.Payload;
import io.muster.wire.Call;

/**
 * A write that another node forwarded to this leader.
 *
 * <p>It is answered once and never forwarded again, so calls cannot loop.
 *
 * @param peer node key of the asking node
 * @param token identifies the call on that node
 */
public record RemoteCall(long peer, long token) implements Waiter {

    /** The token of a call whose sender needs no answer. */
    private static final long UNANSWERED = Long.MIN_VALUE + 1;

    /** Stands for the caller of an entry that the leader adds by itself. */
    public static final RemoteCall NONE = new RemoteCall(0, UNANSWERED);

    /** Creates the proposal of a SESSION entry whose sender watches the log instead of waiting for an answer. */
    public static Call.Propose unanswered(int group, byte[] envelope) {
        return new Call.Propose(group, UNANSWERED, 0, EntryKind.SESSION.code(), Payload.wrap(envelope));
    }

    public boolean awaitsAnswer() {
        return token != UNANSWERED;
    }
}
