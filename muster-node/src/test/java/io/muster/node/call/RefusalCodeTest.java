package io.muster.node.call;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.MembershipException;
import io.muster.MusterException;
import io.muster.Outcome;
import io.muster.OverloadedException;
import io.muster.StorageException;
import io.muster.raft.Payload;
import io.muster.status.RefusalKind;
import io.muster.wire.Call;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RefusalCodeTest {
    private static Call.Reply reply(long number, String message) {
        return new Call.Reply(0, 1, Call.Reply.REFUSED, number, Payload.wrap(message.getBytes(StandardCharsets.UTF_8)));
    }

    /** The numbers and the messages are part of the wire format. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            UNKNOWN_COMMAND   |  1 | MUSTER-0103 not ready, RUNNING: member 'n2' runs a version that does not know add
            KEYS_FULL         |  2 | MUSTER-0104 overloaded: the table of idempotency keys of this group is full
            OVERLOADED        |  3 | MUSTER-0104 overloaded: proposals of the leader is full
            NO_QUORUM         |  4 | MUSTER-0102 no quorum: no leader is known
            NOT_LEADER        |  5 | MUSTER-0101 this node is not the leader: call n2
            NOT_ENCODABLE     |  6 | MUSTER-0111 command rejected, NOT_ENCODABLE: its bytes are no command
            TOO_LARGE         |  7 | MUSTER-0111 command rejected, TOO_LARGE: command of 9 bytes
            VOIDED            |  8 | MUSTER-0404 the write was voided and has no effect
            REPEATED          |  9 | MUSTER-0405 the same write was voided
            SESSION_EXPIRED   | 10 | MUSTER-0107 session unknown
            KEY_CONFLICT      | 11 | MUSTER-0110 key used before
            DISK_FULL         | 12 | MUSTER-0201 storage, DISK_FULL: full
            STORAGE_FAILED    | 13 | MUSTER-0202 storage, FAILED: failed
            STORAGE_CORRUPT   | 14 | MUSTER-0203 storage, CORRUPT: damaged
            CHANGE_PENDING    | 15 | MUSTER-0601 PENDING: one change at a time
            NOT_CAUGHT_UP     | 16 | MUSTER-0601 NOT_CAUGHT_UP: node n4
            NO_MAJORITY       | 17 | MUSTER-0601 NO_MAJORITY: node n4
            CHANGE_IMPOSSIBLE | 18 | MUSTER-0601 IMPOSSIBLE: node n4
            CHANGE_UNFINISHED | 19 | MUSTER-0601 UNFINISHED: node n4
            NOT_READY         | 20 | MUSTER-0103 not ready, HALTED: the leader stops
            FORWARDED_FULL    | 21 | MUSTER-0104 overloaded: the leader's queue of forwarded writes is full
            ALREADY_APPLIED   | 22 | MUSTER-0107 already applied
            """)
    void aRefusalIsRecognizedByItsNumberOrElseByItsMessage(RefusalCode code, int number, String message) {
        assertEquals(number, code.reply(0, 1, Call.Reply.REFUSED, message).index());
        assertEquals(code, RefusalCode.of(reply(number, "MUSTER-0102 other words")));
        assertEquals(code, RefusalCode.of(reply(1000, message)), "from a newer node");
    }

    private static MusterException forwarded(MusterException refusal) {
        Call.Reply reply = RefusalCode.of(refusal).reply(0, 1, Call.Reply.REFUSED, refusal.getMessage());
        return RefusalCode.exception(reply, null, Duration.ofSeconds(1));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            LOAD      | uncommitted bytes
            FORWARDED | the leader's queue of forwarded writes (twice muster.limits.inflight-bytes)
            DEADLINE  | the queue of the writes that can finish within this timeout
            HEAP      | the heap of the members (n1 uses 90 %; remove data, or raise the heap)
            STORED    | the table of idempotency keys (muster.idempotency.max-bytes=1)
            STORED    | the backlog of the work that writes have started for [mails]
            """)
    void theKindOfALimitReachesTheCallerAndEachCopy(RefusalKind kind, String limit) {
        MusterException received = forwarded(kind.overload(limit, Duration.ofSeconds(1), null));
        assertEquals(kind, RefusalKind.of(received));
        assertEquals(kind, RefusalKind.of(RefusalCode.copyFor(received, "earlier: ", null, Duration.ZERO)));
        assertEquals(OverloadedException.class, received.getClass());
    }

    @Test
    void aLeaderThatMeasuresItsHeapRefusesForTheHeap() {
        Call.Reply measuring = reply(20, "MUSTER-0103 not ready, RUNNING: the heap of the members is being measured");
        assertEquals(RefusalKind.HEAP, RefusalKind.of(RefusalCode.exception(measuring, null, Duration.ZERO)));
    }

    @Test
    void theTextOfALocalRefusalDecidesNothing() {
        var queue = new OverloadedException("queue 'the heap of the members'", Duration.ZERO, null);
        assertEquals(RefusalKind.OTHER, RefusalKind.of(queue));
    }

    @Test
    void everyReasonReachesTheCaller() {
        for (MembershipException.Reason reason : MembershipException.Reason.values()) {
            assertEquals(
                    "MUSTER-0601 " + reason + ": the leader says: why",
                    forwarded(new MembershipException(reason, "why")).getMessage());
        }
        for (StorageException.Reason reason : StorageException.Reason.values()) {
            assertEquals(
                    reason.code(),
                    forwarded(new StorageException(reason, Outcome.DEFINITE, "why", null))
                            .code());
        }
    }
}
