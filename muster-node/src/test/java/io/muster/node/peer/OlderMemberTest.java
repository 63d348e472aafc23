package io.muster.node.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.muster.node.fixture.AdmissionFixture;
import io.muster.wire.FormatNumber;
import io.muster.wire.HandshakeInfo;
import io.muster.wire.NodeKey;
import org.junit.jupiter.api.Test;

class OlderMemberTest extends AdmissionFixture {
    private void meet(String id, int format) {
        admission.peerRegistry().onHandshake(NodeKey.of(id), format, HandshakeInfo.NONE);
    }

    @Test
    void newerFeaturesWaitUntilEveryMemberHasAnnouncedTheCurrentNumber() {
        meet("n2", FormatNumber.CURRENT);
        assertEquals("n3", admission.olderMember(), "it has not been met");
        meet("n3", FormatNumber.PREVIOUS);
        assertEquals("n3", admission.olderMember());
        meet("n3", FormatNumber.CURRENT);
        meet("stranger", FormatNumber.PREVIOUS);
        assertNull(admission.olderMember());
        meet("n2", FormatNumber.PREVIOUS);
        assertEquals("n2", admission.olderMember(), "it has been rolled back");
    }
}
