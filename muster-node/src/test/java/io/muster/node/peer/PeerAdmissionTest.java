package io.muster.node.peer;

import static io.muster.node.fixture.Hellos.n2;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.log.FileDevice;
import io.muster.node.fixture.AdmissionFixture;
import io.muster.node.membership.IdentityFence;
import io.muster.raft.EntryId;
import io.muster.raft.Membership;
import io.muster.raft.Membership.Change;
import io.muster.raft.Membership.Standing;
import io.muster.raft.Message;
import io.muster.raft.Status;
import io.muster.transport.DisconnectReason;
import io.muster.wire.Greeting;
import io.muster.wire.HandshakeInfo.Admission;
import io.muster.wire.Hello;
import io.muster.wire.NodeKey;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Tests how n1 accepts or rejects the handshakes of its peers. */
class PeerAdmissionTest extends AdmissionFixture {
    @Test
    void memberMayReconnectAndRestartWithTheSameDirectory() {
        assertNull(answer(5, 1, 100));
        assertNull(answer(5, 1, 100), "another connection of the same process");
        assertNull(answer(5, 2, 101));
        assertEquals(DisconnectReason.OLD_DATA, answer(5, 2, 102), "two starts with one number");
        assertEquals(DisconnectReason.OLD_DATA, answer(5, 1, 100));
        assertEquals(DisconnectReason.OTHER_DATA, answer(6, 9, 103));
    }

    /** The start count matches, but the earlier incarnations do not. */
    @Test
    void aPeerRestoredFromAnOldDiskCopyIsDetectedEvenAfterRestartsInIsolation() {
        assertNull(answer(5, 2, 102));
        assertNull(answer(n2(5, 4, 104, Admission.NOTHING, 0, 0, List.of(103L, 102L, 101L)), false));
        assertEquals(
                DisconnectReason.OLD_DATA,
                answer(n2(5, 6, 206, Admission.NOTHING, 0, 0, List.of(205L, 204L, 203L, 202L, 101L)), false),
                "its fourth start was another one");
        assertNull(answer(n2(5, 6, 106, Admission.NOTHING, 0, 0, List.of()), false), "an older build does not say");
    }

    @Test
    void nodeOfAnotherClusterThatUsesAMembersIdIsRejectedAsWrongCluster() {
        assertNull(answer(5, 1, 100));
        long own = admission.info(0, null).directoryId();
        assertEquals(DisconnectReason.WRONG_CLUSTER, answer(n2(6, 9, 103, Admission.NOTHING, 7, own + 1), false));
        assertTrue(admission.joinRequests().all().isEmpty());
        assertEquals(DisconnectReason.OTHER_DATA, answer(n2(6, 9, 103, Admission.NOTHING, 0, own), false));
        assertEquals(5, admission.info(N2, null).peerDirectoryId());
        assertEquals(0, admission.info(0, null).peerDirectoryId());
        admission.onGoodbye(DisconnectReason.WRONG_CLUSTER, "two clusters", N2);
        assertFalse(admission.identity().isQuarantined());
    }

    private void groups(Membership first, Membership second) {
        List<Status> both = List.of(status(first, 1, 1), status(second, 1, 1));
        admission.begin(() -> both, () -> both, () -> both, List::of);
    }

    /** Each group has its own leader, so one may admit the node before another was asked. */
    @Test
    void memberOfOnlyOneGroupAsksToJoinTheOthers() {
        groups(THREE, Membership.NONE);
        assertTrue(admission.awaitsAdmission());
        assertEquals(Admission.VOTER, admission.info(0, null).requestedAdmission());
        groups(THREE, THREE);
        assertFalse(admission.awaitsAdmission());
        admission.onProbe(n2(5, 1, 100, Admission.VOTER));
        assertEquals(0, admission.joinRequests().all().size());
        groups(THREE, Membership.ofVoters(N1));
        admission.onProbe(n2(5, 1, 100, Admission.VOTER));
        assertEquals(1, admission.joinRequests().all().size());
        assertFalse(admission.joinRequests().all().iterator().next().lostData());
    }

    @Test
    void messagesOfANewPeerAreProcessedOnlyAfterItsDataDirectoryIdIsOnDisk() {
        assertNull(answer(5, 1, 100));
        assertFalse(admission.peerRegistry().mayProcessMessages(N2));
        assertTrue(admission.peerRegistry().mayProcessMessages(NodeKey.of("n3")));
        writeMetadata();
        assertTrue(admission.peerRegistry().mayProcessMessages(N2));
        open(NodeMetadataFile.open(new FileDevice(directory), NodeMetadata.fresh(2, false)));
        assertEquals(DisconnectReason.OTHER_DATA, answer(6, 1, 101), "also after a restart of this node");
    }

    @Test
    void peerWithANewDataDirectoryIsAcceptedOnlyOnceACommittedConfigurationListsIt() {
        assertNull(answer(5, 1, 100));
        assertEquals(DisconnectReason.OTHER_DATA, answer(6, 1, 101));
        JoinRequests.JoinRequest claim =
                admission.joinRequests().all().iterator().next();
        assertEquals(6, claim.directoryId());
        assertTrue(claim.lostData());

        status = status(naming(6), 3, 2);
        assertEquals(DisconnectReason.OTHER_DATA, answer(6, 1, 101), "it may still be cut off");
        status = status(naming(6), 3, 3);
        assertNull(answer(6, 1, 101));
        assertTrue(admission.joinRequests().all().isEmpty());
        assertEquals(DisconnectReason.OTHER_DATA, answer(5, 2, 102), "the old data are the others now");
    }

    /** Guards against: a readmitted member and a lagging one ignore each other's votes and elect no leader. */
    @Test
    void voteOfAWipedPeerIsIgnoredUntilTheLocalLogShowsThatItRejoined() {
        Message word = new Message.Heartbeat(1, N2, N1, 5, 1, 9, 0, false, false);
        Message vote = new Message.VoteReply(1, N2, N1, 5, false, 1, true);
        IdentityFence group = fence(1);
        assertNull(answer(5, 1, 100));
        status = status(THREE, 7, 7);
        assertEquals(DisconnectReason.OTHER_DATA, answer(n2(6, 1, 101, Admission.NOTHING, 7), false), "not newer");
        assertEquals(DisconnectReason.OTHER_DATA, answer(n2(6, 1, 101, Admission.AGAIN, 8), false));
        assertNull(answer(n2(6, 1, 101, Admission.NOTHING, 8), false));
        assertTrue(group.accepts(word));
        assertFalse(group.accepts(vote));
        assertTrue(group.accepts(new Message.VoteReply(1, NodeKey.of("n3"), N1, 5, false, 1, true)));

        admission.tick(0);
        assertFalse(group.accepts(vote));
        assertTrue(
                group.accepts(new Message.Vote(1, N2, N1, 5, true, 1, new EntryId(8, 4), false)), "it holds entry 8");
        // With the third node down, the readmission can be committed only if the vote of n2 already counts.
        status = status(naming(6), 8, 7);
        admission.tick(0);
        assertTrue(group.accepts(vote), "it stands in the log");
        status = status(THREE, 7, 7);
        assertFalse(group.accepts(vote), "and has gone from it again");
        status = status(naming(6), 8, 8);
        admission.tick(0);
        assertTrue(group.accepts(vote));
        assertEquals(DisconnectReason.OTHER_DATA, answer(n2(5, 2, 102, Admission.NOTHING, 7), false), "the old data");
        assertNull(answer(6, 2, 102));
    }

    /** Another group has readmitted n2, but this newly started group has not. */
    @Test
    void votesOfAWipedMemberAreIgnoredUntilItHasRejoinedTheGroup() {
        Message vote = new Message.VoteReply(-5, N2, N1, 5, false, 1, true);
        IdentityFence late = fence(-5);
        status = status(naming(6), 3, 3);
        assertNull(answer(6, 1, 101));
        assertTrue(late.accepts(vote));
        status = status(naming(5), 3, 3);
        assertFalse(late.accepts(vote), "the group knows it by what it had before");
        assertFalse(late.accepts(new Message.HeartbeatReply(-5, N2, N1, 5, 1, 0, 0)), "nor does it confirm a leader");
        assertTrue(late.accepts(new Message.Vote(-5, N2, N1, 5, true, 1, new EntryId(8, 4), false)));
        status = status(naming(6), 4, 4);
        assertTrue(late.accepts(vote));
    }

    /** Here n1 itself has lost its data, and only another group has readmitted it. */
    @Test
    void wipedNodeDoesNotVoteInAGroupUntilTheGroupRecordsItsNewDataDirectory() {
        Message vote = new Message.Vote(-5, N1, N2, 5, true, 1, new EntryId(8, 4), false);
        IdentityFence late = fence(-5);
        assertTrue(late.maySend(vote));
        status = status(Membership.NONE, 0, 0);
        assertFalse(late.maySend(vote), "an initial member of the group has its first entry");
        assertTrue(late.maySend(new Message.HeartbeatReply(-5, N1, N2, 5, 1, 0, 0)), "it can be brought up to date");
        long lost = metadata.current().directoryId() + 1;
        status = status(naming("n1", lost), 1, 1);
        assertFalse(late.maySend(vote));
        status = status(naming("n1", metadata.current().directoryId()), 2, 2);
        assertTrue(late.maySend(vote));
    }

    @Test
    void peerIsRejectedAtFirstContactIfTheLogListsItWithAnotherDataDirectory() {
        status = status(naming(6), 3, 3);
        assertEquals(DisconnectReason.OTHER_DATA, answer(7, 1, 100));
        assertNull(answer(6, 4, 100));
    }

    @Test
    void secondProcessWithTheSameNodeIdDoesNotReplaceTheFirst() {
        assertNull(answer(5, 1, 100));
        assertEquals(DisconnectReason.DUPLICATE_ID, answer(n2(6, 1, 101, Admission.NOTHING), true));
        assertTrue(admission.joinRequests().all().isEmpty());
    }

    /** Automatic repair uses this count to find out whether a majority runs. */
    @Test
    void nodeReportsTheVoterCountToAnAskingPeerOnlyIfItIsAVoterItself() {
        Hello asks = Greeting.of("n2").lane(Hello.PROBE).hello();
        assertEquals(3, admission.info(0, asks).voters());
        assertEquals(0, admission.info(0, n2(5, 1, 100, Admission.NOTHING)).voters(), "that one has not asked");
        Membership learns = THREE.with(
                List.of(new Change(N1, Standing.LEARNER, MemberInfo.of("n1").encode())));
        status = status(learns.settled(), 3, 3);
        assertEquals(0, admission.info(0, asks).voters());
    }

    @Test
    void peerThatReportsItsOwnDataLossIsQueuedToRejoinTheCluster() {
        assertEquals(DisconnectReason.OTHER_DATA, answer(n2(6, 1, 100, Admission.AGAIN), false));
        assertEquals(1, admission.joinRequests().all().size());
    }

    /** Guards against: the node counts neither as a member to readmit nor as a new one. */
    @Test
    void aRemovedAndWipedNodeMayJoinAgainAsANewMember() {
        admission.onProbe(n2(6, 1, 100, Admission.VOTER_ANEW));
        assertEquals(
                0,
                admission.joinRequests().all().size(),
                "a member is refused when it connects, and claims its place by that");
        status = status(Membership.ofVoters(N1), 1, 1);
        admission.onProbe(n2(6, 1, 100, Admission.AGAIN));
        assertEquals(0, admission.joinRequests().all().size(), "it was removed, and still has what it had then");
        admission.onProbe(n2(6, 1, 100, Admission.LEARNER_ANEW));
        assertFalse(admission.joinRequests().all().iterator().next().votes());
        admission.onProbe(n2(6, 1, 100, Admission.VOTER_ANEW));
        JoinRequests.JoinRequest claim =
                admission.joinRequests().all().iterator().next();
        assertFalse(claim.lostData());
        assertTrue(claim.votes());
    }

    /** A leader that was removed from another group has a stale configuration of that group. */
    @Test
    void aWipedNodeMayAskToJoinOneGroupWhileItIsStillAMemberOfAnother() {
        assertNull(answer(5, 1, 100));
        groups(THREE, Membership.ofVoters(N1));
        admission.onProbe(n2(6, 1, 101, Admission.VOTER));
        JoinRequests.JoinRequest claim =
                admission.joinRequests().all().iterator().next();
        assertTrue(claim.lostData() && claim.joins());
        assertEquals(DisconnectReason.OTHER_DATA, answer(n2(6, 1, 101, Admission.AGAIN), false));
        assertFalse(
                admission.joinRequests().all().iterator().next().joins(),
                "it was removed there, and keeps what it had");
    }

    /** Guards against: a promoted node still withholds a vote that the majority needs. */
    @Test
    void wipedPeerCountsAsUnableToVoteWhileItIsStillAskingToRejoin() {
        assertFalse(admission.peerRegistry().isQuarantined(N2));
        status = status(naming(6), 3, 3);
        assertNull(answer(n2(6, 1, 100, Admission.AGAIN), false));
        assertTrue(admission.peerRegistry().isQuarantined(N2));
        assertNull(answer(n2(6, 1, 100, Admission.NOTHING), false));
        assertFalse(admission.peerRegistry().isQuarantined(N2));
    }

    @Test
    void aVoterThatLostAcknowledgedEntriesIsRejectedEvenAfterARestart() {
        assertNull(answer(5, 1, 100));
        admission.peerRegistry().markRolledBack(N2);
        assertEquals(DisconnectReason.OLD_DATA, answer(5, 1, 100));
        assertEquals(DisconnectReason.OLD_DATA, answer(5, 2, 101));
    }

    /** Guards against: a member with an old configuration quarantines a readmitted node, and the quorum is lost. */
    @Test
    void nodeRestoredFromAnOldDiskCopyDoesNotVoteUntilItHasRejoinedTheCluster() {
        long before = metadata.current().directoryId();
        admission.onGoodbye(DisconnectReason.UNKNOWN_MEMBER, "who are you", N2);
        assertFalse(admission.identity().isQuarantined());
        admission.onGoodbye(DisconnectReason.OLD_DATA, "gone back in time", N2);
        assertTrue(admission.identity().isQuarantined());
        assertTrue(admission.identity().takeAnnouncement());
        assertFalse(admission.identity().takeAnnouncement());
        long after = metadata.current().directoryId();
        assertNotEquals(before, after, "nobody could tell these data from those that are lost");
        admission.onGoodbye(DisconnectReason.OLD_DATA, "said by another one", N2);
        assertEquals(after, metadata.current().directoryId());
        assertEquals(Admission.AGAIN, admission.info(0, null).requestedAdmission());

        Membership named = THREE.with(List.of(new Change(
                N1, Standing.VOTER, MemberInfo.of("n1").withDirectoryId(after).encode())));
        status = status(named, 3, 3);
        admission.tick(0);
        assertFalse(admission.identity().isQuarantined());
        assertNull(admission.identity().rejectionReason());
        status = status(named, 3, 0);
        assertEquals(
                3,
                admission.info(0, null).membershipVersion(),
                "a log that was just opened may not know that this is committed");
        writeMetadata();
        assertEquals(
                metadata.current(),
                NodeMetadataFile.open(new FileDevice(directory), NodeMetadata.fresh(0, false))
                        .metadata());
    }

    @Test
    void joinRequestIsKeptUntilItExpires() {
        Hello stranger = Objects.requireNonNull(n2(5, 1, 100, Admission.VOTER));
        status = status(Membership.ofVoters(N1), 1, 1);
        admission.onProbe(stranger);
        JoinRequests.JoinRequest claim =
                admission.joinRequests().all().iterator().next();
        assertFalse(claim.lostData());
        assertTrue(claim.votes());
        assertEquals("h2:2", claim.address());
        admission.tick(claim.receivedAt() + 11_000_000_000L);
        assertTrue(admission.joinRequests().all().isEmpty());
    }

    /** Guards against: an old join request undoes a removal shortly after the join. */
    @Test
    void joinRequestIsDroppedOnceACommittedConfigurationListsTheNode() {
        status = status(Membership.ofVoters(N1), 1, 1);
        admission.onProbe(n2(5, 1, 100, Admission.VOTER));
        admission.tick(1);
        assertEquals(1, admission.joinRequests().all().size());
        status = status(naming(5), 3, 2);
        admission.tick(1);
        assertEquals(1, admission.joinRequests().all().size(), "that is not committed");
        status = status(naming(5), 3, 3);
        admission.tick(1);
        assertTrue(admission.joinRequests().all().isEmpty());
    }

    /** A rejected directory also counts as a request, which must not undo a later removal. */
    @Test
    void removingAMemberDropsThatMembersPendingJoinRequest() {
        assertNull(answer(5, 1, 100));
        admission.onProbe(n2(6, 1, 101, Admission.VOTER));
        assertEquals(1, admission.joinRequests().all().size());
        admission.joinRequests().dropRemovedMembers(THREE, Membership.ofVoters(N1, N2));
        assertEquals(1, admission.joinRequests().all().size(), "another member has left");
        admission.joinRequests().dropRemovedMembers(THREE, Membership.ofVoters(N1));
        assertTrue(admission.joinRequests().all().isEmpty());
    }

    /** Guards against: a node that is unaware of its removal quarantines one that has just joined. */
    @Test
    void nodeIgnoresADataLossReportFromARemovedMember() {
        status = status(Membership.ofVoters(N1), 1, 1);
        admission.onGoodbye(DisconnectReason.OTHER_DATA, "I know you by other data", N2);
        assertFalse(admission.identity().isQuarantined());
        assertNull(admission.identity().rejectionReason());
        admission.onGoodbye(DisconnectReason.OTHER_DATA, "I know you by other data", 0);
        assertTrue(admission.identity().isQuarantined(), "who is not known by name is one of the configured addresses");
    }

    /** Guards against: a new voter accepts a removed node's rejection and never votes again. */
    @Test
    void nodeIgnoresADataLossReportFromAPeerListedOnlyInAnOutdatedConfiguration() {
        Membership named = naming("n1", metadata.current().directoryId());
        Membership without =
                named.with(List.of(new Change(N2, Standing.GONE, null))).settled();
        groups(without, naming("n1", 77));
        admission.onGoodbye(DisconnectReason.OTHER_DATA, "I know you by other data", N2);
        assertFalse(admission.identity().isQuarantined());
        groups(without, THREE);
        admission.onGoodbye(DisconnectReason.OTHER_DATA, "I know you by other data", N2);
        assertTrue(
                admission.identity().isQuarantined(), "a founder votes with that member, though it is not named there");
    }

    @Test
    void initialVoterStopsVotingIfAPeerInAnyOfItsGroupsReportsTheVotersDataLoss() {
        groups(naming("n1", 77), Membership.ofVoters(N1));
        admission.onGoodbye(DisconnectReason.OTHER_DATA, "I know you by other data", N2);
        assertTrue(admission.identity().isQuarantined());
    }

    @Test
    void joiningNodeTreatsAPeerAsRemovedIfOnlyAnInitialConfigurationListsIt() {
        Membership without = naming("n1", 5)
                .with(List.of(new Change(N2, Standing.GONE, null)))
                .settled();
        List<Status> both = List.of(status(without, 1, 1), status(THREE, 1, 1));
        LoggedMembership logs = new LoggedMembership(() -> both, () -> both, () -> both);
        assertTrue(logs.hasLeft(N2, N1, NodeMetadata.fresh(5, true)));
        assertFalse(logs.hasLeft(N2, N1, NodeMetadata.fresh(5, true).afterReadiness()));
    }

    /** A backup may be older than all members that are left. */
    @Test
    void nodeStopsVotingWhenToldItRunsOnAnOldDiskCopyEvenByANonMember() {
        status = status(Membership.ofVoters(N1), 1, 1);
        long before = metadata.current().directoryId();
        admission.onGoodbye(DisconnectReason.OLD_DATA, "gone back in time", N2);
        assertTrue(admission.identity().isQuarantined());
        assertNotEquals(before, metadata.current().directoryId());
    }

    /** Guards against: the log reverts to the old id before the node connects, in an endless cycle. */
    @Test
    void inMemoryNodeAcceptsAWipedPeerOnceTheLogShowsThatThePeerRejoined() {
        open(NodeMetadataFile.inMemory(NodeMetadata.fresh(1, false)));
        assertNull(answer(5, 0, 100));
        assertEquals(
                5,
                admission.completed(N2, MemberInfo.of("n2").withDirectoryId(4)).directoryId(),
                "nobody else has taken it in");
        assertEquals(DisconnectReason.OTHER_DATA, answer(6, 0, 101));
        assertEquals(
                6,
                admission.completed(N2, MemberInfo.of("n2").withDirectoryId(6)).directoryId());
        status = status(naming(6), 3, 3);
        assertNull(answer(6, 0, 101));
    }

    /** Guards against: a lagging peer quarantines a voter that does not know its commit index yet. */
    @Test
    void wipedPeerIsAcceptedAsSoonAsTheLogListsItAsAVoterWithItsNewDataDirectory() {
        Membership votes = THREE.with(List.of(
                new Change(
                        N1,
                        Standing.VOTER,
                        MemberInfo.of("n1").withDirectoryId(1).encode()),
                new Change(
                        N2,
                        Standing.VOTER,
                        MemberInfo.of("n2").withDirectoryId(6).encode())));
        assertNull(answer(5, 1, 100));
        status = status(votes, 3, 0);
        assertEquals(2, admission.info(0, null).membershipVersion());
        assertNull(answer(6, 1, 101));
    }
}
