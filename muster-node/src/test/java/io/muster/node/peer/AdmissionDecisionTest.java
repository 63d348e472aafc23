package io.muster.node.peer;

import static io.muster.node.fixture.Hellos.n2;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.node.fixture.AdmissionFixture;
import io.muster.raft.Status;
import io.muster.wire.HandshakeInfo.Admission;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AdmissionDecisionTest {
    /** In every case this node has recorded n2 with directory id 5, start count 3 and incarnation 30. */
    @ParameterizedTest
    @CsvSource({
        // directory, starts, process, wish, directory in the committed log, decision
        "5, 3, 30, NOTHING, 5, KNOWN",
        "5, 4, 31, NOTHING, 5, RECORD",
        "5, 3, 31, NOTHING, 5, ROLLED_BACK",
        "5, 2, 31, NOTHING, 5, ROLLED_BACK",
        "6, 1, 31, NOTHING, 5, OTHER_DIRECTORY",
        "6, 1, 31, AGAIN, 5, OTHER_DIRECTORY",
        "6, 1, 31, NOTHING, 6, RECORD",
        "6, 1, 31, AGAIN, 6, RECORD",
    })
    void peerAdmissionDependsOnWhetherThePeerStillHasItsRecordedDataDirectory(
            long data,
            long starts,
            long process,
            Admission requestedAdmission,
            long logged,
            AdmissionDecision expected) {
        NodeMetadata own =
                NodeMetadata.fresh(1, false).withPeer(AdmissionFixture.N2, new NodeMetadata.PeerIdentity(5, 3, 30));
        List<Status> groups = List.of(AdmissionFixture.status(AdmissionFixture.naming(logged), 9, 9));
        LoggedMembership logs = new LoggedMembership(() -> groups, () -> groups, () -> groups);
        assertEquals(expected, AdmissionDecision.of(n2(data, starts, process, requestedAdmission), own, true, logs));
    }
}
