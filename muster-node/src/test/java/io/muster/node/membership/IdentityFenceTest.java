package io.muster.node.membership;

import static io.muster.node.fixture.Hellos.n2;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.node.fixture.AdmissionFixture;
import io.muster.raft.EntryId;
import io.muster.raft.Message;
import io.muster.wire.HandshakeInfo.Admission;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class IdentityFenceTest extends AdmissionFixture {
    /** Guards against: a leader removed from another group ignores the reads of replaced members. */
    @Test
    void eachGroupDecidesFromItsOwnLogWhetherAWipedMemberHasRejoined() {
        assertNull(answer(5, 1, 100));
        status = status(naming(5), 3, 3);
        assertNull(answer(n2(6, 1, 101, Admission.NOTHING, 9), false));
        assertTrue(admission.peerRegistry().isAheadOfLog(N2));

        IdentityFence ended = fence(1);
        IdentityFence led = new IdentityFence(2, N1, admission, () -> naming(6), () -> true);
        for (Message asked : List.of(
                new Message.ReadIndex(2, N2, N1, 1, 1, false),
                new Message.TimeoutNow(2, N2, N1, 1, new EntryId(3, 1)))) {
            assertFalse(ended.accepts(asked));
            assertTrue(led.accepts(asked));
        }
    }
}
