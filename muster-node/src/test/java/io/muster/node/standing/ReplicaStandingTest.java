package io.muster.node.standing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.node.standing.ReplicaStanding.Kind;
import io.muster.node.standing.ReplicaStanding.Verdict;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplicaStandingTest {
    private static final long SECOND = 1_000_000_000L;

    @ParameterizedTest
    @CsvSource({
        "SERVING,   SOUND,    serves available state snapshot",
        "SERVING,   DISPUTED, serves available",
        "SAVING,    SOUND,    available state snapshot yields",
        "SAVING,    DISPUTED, available yields",
        "DEFERRING, DISPUTED, available yields",
        "BLOCKED,   SOUND,    snapshot",
        "STALLED,   DISPUTED, ''",
        "STOPPED,   SOUND,    snapshot",
        "STOPPED,   DISPUTED, ''",
        "OVERTAKEN, SOUND,    snapshot yields",
        "OVERTAKEN, DISPUTED, yields",
        "DIFFERING, SOUND,    yields",
        "DIFFERING, DISPUTED, yields",
        "DIFFERING, REJECTED, yields",
        "STANDBY,   SOUND,    snapshot yields",
        "STANDBY,   DISPUTED, yields",
        "STANDBY,   REJECTED, yields",
        "WITNESS,   SOUND,    yields"
    })
    void answersEachQuestion(Kind kind, Verdict verdict, String expected) {
        ReplicaStanding standing = new ReplicaStanding(kind, verdict);
        String answers = (standing.serves() ? "serves " : "")
                + (standing.isAvailable() ? "available " : "")
                + (standing.givesState() ? "state " : "")
                + (standing.givesSnapshot() ? "snapshot " : "")
                + (standing.yieldsLeadership() ? "yields" : "");
        assertEquals(expected, answers.strip());
    }

    @Test
    void aReportCountsAgainstReadinessAfterTheGraceAndThenExpires() {
        PeerStandings peers = new PeerStandings(member -> member == 2);
        ReplicaStanding stopped = new ReplicaStanding(Kind.STOPPED, Verdict.SOUND);
        peers.record(1, stopped, 0);
        peers.record(1, stopped, SECOND);
        assertFalse(peers.isOut(1, SECOND));
        assertTrue(peers.isOut(1, 2 * SECOND));
        assertEquals(ReplicaStanding.SERVING, peers.of(1, 4 * SECOND));
        assertEquals(ReplicaStanding.STANDBY, peers.of(2, 0));
    }
}
