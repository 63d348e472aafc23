package io.muster.node.membership;

import static io.muster.node.fixture.Hellos.n2;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.log.FileDevice;
import io.muster.node.fixture.AdmissionFixture;
import io.muster.node.fixture.LogLines;
import io.muster.node.peer.NodeMetadata;
import io.muster.node.peer.NodeMetadataFile;
import io.muster.node.storage.InitialVoters;
import io.muster.raft.EntryId;
import io.muster.raft.Input;
import io.muster.raft.Message;
import io.muster.wire.HandshakeInfo.Admission;
import io.muster.wire.Hello;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A node whose log lists it as the only voter, so that no peer can keep it from leading. */
class OnlyVoterTest extends AdmissionFixture {
    /** Otherwise it would lead a second cluster, because it knows no peer that could reject it. */
    @Test
    void wipedBootstrapNodeDetectsItsDataLossFromTheHandshakeOfAnotherMember() {
        Hello member = n2(5, 3, 100, Admission.NOTHING, 4);
        standsAloneWithoutAName(NodeMetadata.fresh(7, false).started(1).started(2), false);
        try (LogLines log = new LogLines()) {
            admission.onProbe(member);
            admission.onProbe(member);
            assertFalse(
                    admission.identity().isQuarantined(), "it may have a wrong address, and belong to another cluster");
            assertEquals(1, log.with("there are two clusters now").size(), "the operator is warned");
        }
        standsAloneWithoutAName(NodeMetadata.fresh(7, false).started(1), false);
        admission.onProbe(member);
        assertFalse(admission.identity().isQuarantined(), "a first start proves nothing either");

        standsAloneWithoutAName(NodeMetadata.fresh(7, false).started(1).started(2), false);
        admission.onUnknownPeer(n2(5, 3, 100, Admission.NOTHING, 4, 7));
        assertTrue(admission.identity().isQuarantined(), "it knows these very data, and they have forgotten it");
        assertTrue(String.valueOf(admission.identity().rejectionReason()).contains("empty muster.data.dir"));
        assertEquals(new Input.Disowned(true), fence(1).takeDisowned());
    }

    private void standsAloneWithoutAName(NodeMetadata own, boolean disowned) {
        NodeMetadataFile file = NodeMetadataFile.open(new FileDevice(directory), own);
        file.write(own);
        open(file);
        status = status(InitialVoters.of(List.of("n1")).membership(), 1, 1);
        assertEquals(disowned ? new Input.Disowned(true) : null, fence(1).takeDisowned());
    }

    /** n1 was once the only voter, was removed, and now replays the log from the start. */
    @Test
    void wipedNodeMayNotVoteEvenIfTheInitialConfigurationListsItAsAVoter() {
        standsAloneWithoutAName(NodeMetadata.fresh(7, false), false);
        standsAloneWithoutAName(NodeMetadata.fresh(7, false).renewed(8), true);
        standsAloneWithoutAName(NodeMetadata.fresh(7, true), true);
        IdentityFence group = fence(1);
        assertEquals(new Input.Disowned(true), group.takeDisowned());
        assertNull(group.takeDisowned(), "told once");
        assertFalse(group.maySend(new Message.Vote(1, N1, N2, 5, true, 1, new EntryId(8, 4), false)));
        status = status(naming("n1", 7), 3, 3);
        assertEquals(new Input.Disowned(false), group.takeDisowned());

        standsAloneWithoutAName(NodeMetadata.fresh(7, true).afterReadiness(), false);
        assertEquals(new Input.Disowned(true), fence(-5).takeDisowned(), "nobody knows when this one began");
    }
}
