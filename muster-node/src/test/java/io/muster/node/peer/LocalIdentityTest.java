package io.muster.node.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.node.fixture.AdmissionFixture;
import io.muster.transport.DisconnectReason;
import org.junit.jupiter.api.Test;

class LocalIdentityTest extends AdmissionFixture {
    /** Quarantine would withhold the vote that an interrupted promotion needs, and no leader could lift it. */
    @Test
    void learnerIgnoresADataLossReportUntilItKnowsItsAdmissionIsCommitted() {
        status = status(naming("n1", 1), 110, 0);
        admission.onGoodbye(DisconnectReason.OTHER_DATA, "stale", N2);
        assertEquals(LocalIdentity.State.TRUSTED, admission.identity().state());
    }

    @Test
    void nodeStopsVotingIfItsLogConfirmsAPeersReportThatTheNodeLostData() {
        status = status(naming("n1", 7), 110, 0);
        admission.onGoodbye(DisconnectReason.OTHER_DATA, "lost", N2);
        assertEquals(LocalIdentity.State.QUARANTINED, admission.identity().state());
    }

    @Test
    void nodeStopsVotingWhenToldByAPeerThatItRunsOnAnOldDiskCopy() {
        status = status(naming("n1", 1), 110, 0);
        admission.onGoodbye(DisconnectReason.OLD_DATA, "rolled back", N2);
        assertEquals(LocalIdentity.State.QUARANTINED, admission.identity().state());
    }

    @Test
    void nodeThatLostDataMayVoteAgainOnlyOnceItsRejoiningIsCommitted() {
        admission.onGoodbye(DisconnectReason.OTHER_DATA, "lost", N2);
        status = status(naming("n1", 1), 110, 0);
        admission.tick(0);
        assertEquals(LocalIdentity.State.QUARANTINED, admission.identity().state());
        status = status(naming("n1", 1), 110, 110);
        admission.tick(0);
        assertEquals(LocalIdentity.State.TRUSTED, admission.identity().state());
    }
}
