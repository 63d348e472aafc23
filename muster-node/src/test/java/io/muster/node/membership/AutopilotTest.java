package io.muster.node.membership;

import static io.muster.node.fixture.Hellos.n2;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.muster.node.fixture.AdmissionFixture;
import io.muster.node.fixture.PlainPorts;
import io.muster.node.peer.MemberInfo;
import io.muster.raft.Membership;
import io.muster.raft.Membership.Change;
import io.muster.raft.Membership.Standing;
import io.muster.raft.Role;
import io.muster.raft.Status;
import io.muster.wire.HandshakeInfo.Admission;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how the leader n1 readmits n2, which has a new data directory. */
@Tag("slow")
class AutopilotTest extends AdmissionFixture {
    /** Returns the entry of n2, which has caught up, after the autopilot's changes. */
    private Membership.Member after(Standing standing, MemberInfo logged) {
        return after(standing, logged, 0, 0);
    }

    /**
     * Returns the entry of n2 after the autopilot's changes, given how long the leader has known the configuration and
     * how long n2 has been silent.
     */
    private Membership.Member after(Standing standing, MemberInfo logged, long nanos, long silence) {
        Membership members =
                THREE.with(List.of(new Change(N2, standing, logged.encode()))).settled();
        List<Status.PeerStatus> peers = List.of(new Status.PeerStatus(N2, 3, 4, 0, 0, false));
        Status seen =
                new Status(Role.LEADER, 1, N1, 3, 3, 3, 3, 3, 0, members, 3, members, 0, 0, Status.Backlog.NONE, peers);
        PlainPorts plain = new PlainPorts(true);
        Autopilot pilot =
                new Autopilot(new PlainPorts(true, silence, plain.sent(), plain.config(), plain.metrics(), admission));
        pilot.due(seen, 0);
        List<Change> due = pilot.due(seen, nanos);
        return Objects.requireNonNull((due.isEmpty() ? members : members.with(due)).member(N2));
    }

    @Test
    void aWipedMemberThatHasRejoinedOneGroupAutomaticallyRejoinsTheOthersAsALearner() {
        status = status(naming(6), 3, 3);
        assertNull(answer(6, 1, 101));
        Membership.Member next = after(Standing.VOTER, MemberInfo.of("n2").withDirectoryId(5));
        assertEquals(Standing.LEARNER, next.standing());
        assertEquals(6, MemberInfo.of(next).directoryId());
    }

    @Test
    void leaderDoesNotDemoteAVoterForDataLossBasedOnAnOutdatedHandshake() {
        status = status(naming(6), 3, 3);
        assertNull(answer(6, 1, 101));
        MemberInfo other = MemberInfo.of("n2").withDirectoryId(7);
        assertEquals(Standing.VOTER, after(Standing.VOTER, other, 10, 11).standing());
        assertEquals(Standing.LEARNER, after(Standing.VOTER, other, 10, 9).standing());
        assertEquals(
                Standing.LEARNER,
                after(Standing.LEARNER, other.withPromotion(true), 10, 11).standing());
    }

    @Test
    void aLearnerIsNotPromotedWhileItIsStillBarredFromVotingAfterDataLoss() {
        MemberInfo rising = MemberInfo.of("n2").withDirectoryId(6).withPromotion(true);
        status = status(naming(6), 3, 3);
        assertNull(answer(n2(6, 1, 100, Admission.AGAIN), false));
        assertEquals(Standing.LEARNER, after(Standing.LEARNER, rising).standing());
        assertNull(answer(n2(6, 1, 100, Admission.NOTHING), false));
        assertEquals(Standing.VOTER, after(Standing.LEARNER, rising).standing());
    }
}
