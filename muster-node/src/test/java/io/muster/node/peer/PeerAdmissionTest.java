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
import io.muster.wire.HandshakeInfo.Wish;
import io.muster.wire.Hello;
import io.muster.wire.NodeKey;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** What n1 thinks of those who come to its door. */
class PeerAdmissionTest extends AdmissionFixture {
    @Test
    void aMemberMayComeAgainAndMayBeRestarted() {
        assertNull(answer(5, 1, 100));
        assertNull(answer(5, 1, 100), "another connection of the same process");
        assertNull(answer(5, 2, 101));
        assertEquals(DisconnectReason.OLD_DATA, answer(5, 2, 102), "two starts with one number");
        assertEquals(DisconnectReason.OLD_DATA, answer(5, 1, 100));
        assertEquals(DisconnectReason.OTHER_DATA, answer(6, 9, 103));
    }

    /** An address leads into another cluster of the same name: nobody there or here has lost anything. */
    @Test
    void anOldCopyThatHasStartedAloneIsFoundOut() {
        assertNull(answer(5, 2, 102));
        assertNull(answer(n2(5, 4, 104, Wish.NOTHING, 0, 0, List.of(103L, 102L, 101L)), false));
        assertEquals(
                DisconnectReason.OLD_DATA,
                answer(n2(5, 6, 206, Wish.NOTHING, 0, 0, List.of(205L, 204L, 203L, 202L, 101L)), false),
                "its fourth start was another one");
        assertNull(answer(n2(5, 6, 106, Wish.NOTHING, 0, 0, List.of()), false), "an older build does not say");
    }

    @Test
    void aMemberOfAnotherClusterWithTheSameNamesIsNotTakenForOneThatHasLostItsData() {
        assertNull(answer(5, 1, 100));
        long own = door.passport(0, null).data();
        assertEquals(DisconnectReason.WRONG_CLUSTER, answer(n2(6, 9, 103, Wish.NOTHING, 7, own + 1), false));
        assertTrue(door.claims().all().isEmpty());
        assertEquals(DisconnectReason.OTHER_DATA, answer(n2(6, 9, 103, Wish.NOTHING, 0, own), false));
        assertEquals(5, door.passport(N2, null).yourData());
        assertEquals(0, door.passport(0, null).yourData());
        door.dismissed(DisconnectReason.WRONG_CLUSTER, "two clusters", N2);
        assertFalse(door.identity().isQuarantined());
    }

    private void groups(Membership first, Membership second) {
        List<Status> both = List.of(status(first, 1, 1), status(second, 1, 1));
        door.begin(() -> both, () -> both, () -> both, List::of);
    }

    /** Each group has a leader of its own: the second one may not have been asked when the first takes a node in. */
    @Test
    void whoeverIsMemberOfOneGroupOnlyAsksForTheOthers() {
        groups(THREE, Membership.NONE);
        assertTrue(door.joins());
        assertEquals(Wish.VOTER, door.passport(0, null).wish());
        groups(THREE, THREE);
        assertFalse(door.joins());
        door.asked(n2(5, 1, 100, Wish.VOTER));
        assertEquals(0, door.claims().all().size());
        groups(THREE, Membership.ofVoters(N1));
        door.asked(n2(5, 1, 100, Wish.VOTER));
        assertEquals(1, door.claims().all().size());
        assertFalse(door.claims().all().iterator().next().lost());
    }

    @Test
    void itsWordCountsOnlyWhenItIsRememberedForGood() {
        assertNull(answer(5, 1, 100));
        assertFalse(door.peerRegistry().mayCount(N2));
        assertTrue(door.peerRegistry().mayCount(NodeKey.of("n3")));
        writeMetadata();
        assertTrue(door.peerRegistry().mayCount(N2));
        open(NodeMetadataFile.open(new FileDevice(directory), NodeMetadata.fresh(2, false)));
        assertEquals(DisconnectReason.OTHER_DATA, answer(6, 1, 101), "also after a restart of this node");
    }

    @Test
    void otherDataAreLetInWhenACommittedConfigurationNamesThemAndNotBefore() {
        assertNull(answer(5, 1, 100));
        assertEquals(DisconnectReason.OTHER_DATA, answer(6, 1, 101));
        JoinRequests.Claim claim = door.claims().all().iterator().next();
        assertEquals(6, claim.data());
        assertTrue(claim.lost());

        status = status(naming(6), 3, 2);
        assertEquals(DisconnectReason.OTHER_DATA, answer(6, 1, 101), "it may still be cut off");
        status = status(naming(6), 3, 3);
        assertNull(answer(6, 1, 101));
        assertTrue(door.claims().all().isEmpty());
        assertEquals(DisconnectReason.OTHER_DATA, answer(5, 2, 102), "the old data are the others now");
    }

    /** Guards against: a readmitted member and a lagging one ignore each other's votes and elect no leader. */
    @Test
    void aMemberThatTheOthersHaveTakenInAgainIsHeardOnlyAsALeaderUntilTheLogNamesItHereToo() {
        Message word = new Message.Heartbeat(1, N2, N1, 5, 1, 9, 0);
        Message vote = new Message.VoteReply(1, N2, N1, 5, false, 1, true);
        IdentityFence group = fence(1);
        assertNull(answer(5, 1, 100));
        status = status(THREE, 7, 7);
        assertEquals(DisconnectReason.OTHER_DATA, answer(n2(6, 1, 101, Wish.NOTHING, 7), false), "not newer");
        assertEquals(DisconnectReason.OTHER_DATA, answer(n2(6, 1, 101, Wish.AGAIN, 8), false));
        assertNull(answer(n2(6, 1, 101, Wish.NOTHING, 8), false));
        assertTrue(group.hears(word));
        assertFalse(group.hears(vote));
        assertTrue(group.hears(new Message.VoteReply(1, NodeKey.of("n3"), N1, 5, false, 1, true)));

        door.tick(0);
        assertFalse(group.hears(vote));
        assertTrue(group.hears(new Message.Vote(1, N2, N1, 5, true, 1, new EntryId(8, 4), false)), "it holds entry 8");
        // seed 300085: with the third one gone nobody could commit what these two hold, and so name n2 for good
        status = status(naming(6), 8, 7);
        door.tick(0);
        assertTrue(group.hears(vote), "it stands in the log");
        status = status(THREE, 7, 7);
        assertFalse(group.hears(vote), "and has gone from it again");
        status = status(naming(6), 8, 8);
        door.tick(0);
        assertTrue(group.hears(vote));
        assertEquals(DisconnectReason.OTHER_DATA, answer(n2(5, 2, 102, Wish.NOTHING, 7), false), "the old data");
        assertNull(answer(6, 2, 102));
    }

    /** Another group has taken n2 in again, and this one, which has begun here only now, has not. */
    @Test
    void whoeverIsKnownInAGroupByLostDataDecidesNothingThere() {
        Message vote = new Message.VoteReply(-5, N2, N1, 5, false, 1, true);
        IdentityFence late = fence(-5);
        status = status(naming(6), 3, 3);
        assertNull(answer(6, 1, 101));
        assertTrue(late.hears(vote));
        status = status(naming(5), 3, 3);
        assertFalse(late.hears(vote), "the group knows it by what it had before");
        assertFalse(late.hears(new Message.HeartbeatReply(-5, N2, N1, 5, 1, 0, 0)), "nor does it confirm a leader");
        assertTrue(late.hears(new Message.Vote(-5, N2, N1, 5, true, 1, new EntryId(8, 4), false)));
        status = status(naming(6), 4, 4);
        assertTrue(late.hears(vote));
    }

    /** The reverse: n1 itself has lost its data, was taken in again elsewhere, and knows little of this group yet. */
    @Test
    void whoeverHasLostTheDataOfAGroupElectsNobodyThereUntilItIsTakenInAgain() {
        Message vote = new Message.Vote(-5, N1, N2, 5, true, 1, new EntryId(8, 4), false);
        IdentityFence late = fence(-5);
        assertTrue(late.says(vote));
        status = status(Membership.NONE, 0, 0);
        assertFalse(late.says(vote), "whoever begins with the group has its first entry");
        assertTrue(late.says(new Message.HeartbeatReply(-5, N1, N2, 5, 1, 0, 0)), "it can be brought up to date");
        long lost = metadata.now().data() + 1;
        status = status(naming("n1", lost), 1, 1);
        assertFalse(late.says(vote));
        status = status(naming("n1", metadata.now().data()), 2, 2);
        assertTrue(late.says(vote));
    }

    @Test
    void aMemberThatWasNeverMetIsKnownByWhatTheLogSays() {
        status = status(naming(6), 3, 3);
        assertEquals(DisconnectReason.OTHER_DATA, answer(7, 1, 100));
        assertNull(answer(6, 4, 100));
    }

    @Test
    void aSecondProcessOfOneIdDoesNotTakeThePlaceOfTheFirst() {
        assertNull(answer(5, 1, 100));
        assertEquals(DisconnectReason.DUPLICATE_ID, answer(n2(6, 1, 101, Wish.NOTHING), true));
        assertTrue(door.claims().all().isEmpty());
    }

    /** Whoever mends its data counts the voters that run without it. */
    @Test
    void whoAsksIsToldHowManyVoteUnlessThisNodeDoesNot() {
        Hello asks = Greeting.of("n2").lane(Hello.PROBE).hello();
        assertEquals(3, door.passport(0, asks).voters());
        assertEquals(0, door.passport(0, n2(5, 1, 100, Wish.NOTHING)).voters(), "that one has not asked");
        Membership learns = THREE.with(
                List.of(new Change(N1, Standing.LEARNER, MemberInfo.of("n1").encode())));
        status = status(learns.settled(), 3, 3);
        assertEquals(0, door.passport(0, asks).voters());
    }

    @Test
    void whoeverSaysThatItHasLostDataIsBelieved() {
        assertEquals(DisconnectReason.OTHER_DATA, answer(n2(6, 1, 100, Wish.AGAIN), false));
        assertEquals(1, door.claims().all().size());
    }

    /** Seeds 42 and 78 of members that are replaced: it was neither a member that had lost data nor a new one. */
    @Test
    void aRemovedNodeThatComesAnewIsTakenInWhomeverItHasMetFirst() {
        door.asked(n2(6, 1, 100, Wish.VOTER_ANEW));
        assertEquals(
                0, door.claims().all().size(), "a member is refused when it connects, and claims its place by that");
        status = status(Membership.ofVoters(N1), 1, 1);
        door.asked(n2(6, 1, 100, Wish.AGAIN));
        assertEquals(0, door.claims().all().size(), "it was removed, and still has what it had then");
        door.asked(n2(6, 1, 100, Wish.LEARNER_ANEW));
        assertFalse(door.claims().all().iterator().next().votes());
        door.asked(n2(6, 1, 100, Wish.VOTER_ANEW));
        JoinRequests.Claim claim = door.claims().all().iterator().next();
        assertFalse(claim.lost());
        assertTrue(claim.votes());
    }

    /** Seed 396 of those: a leader had not heard that it was no member of another group any more, and of who was. */
    @Test
    void whoeverJoinsIsTakenInWhereItIsNoMemberThoughAnotherGroupKnowsItByOtherData() {
        assertNull(answer(5, 1, 100));
        groups(THREE, Membership.ofVoters(N1));
        door.asked(n2(6, 1, 101, Wish.VOTER));
        JoinRequests.Claim claim = door.claims().all().iterator().next();
        assertTrue(claim.lost() && claim.joins());
        assertEquals(DisconnectReason.OTHER_DATA, answer(n2(6, 1, 101, Wish.AGAIN), false));
        assertFalse(door.claims().all().iterator().next().joins(), "it was removed there, and keeps what it had");
    }

    /** Seed 238 of those: it had a vote, could not know that, and without it there was no majority. */
    @Test
    void whoeverDoesNotKnowYetThatItWasTakenInIsAstray() {
        assertFalse(door.peerRegistry().isQuarantined(N2));
        status = status(naming(6), 3, 3);
        assertNull(answer(n2(6, 1, 100, Wish.AGAIN), false));
        assertTrue(door.peerRegistry().isQuarantined(N2));
        assertNull(answer(n2(6, 1, 100, Wish.NOTHING), false));
        assertFalse(door.peerRegistry().isQuarantined(N2));
    }

    @Test
    void aVoterThatLacksWhatItHadAcknowledgedMustComeWithOtherData() {
        assertNull(answer(5, 1, 100));
        door.peerRegistry().distrust(N2);
        assertEquals(DisconnectReason.OLD_DATA, answer(5, 1, 100));
        assertEquals(DisconnectReason.OLD_DATA, answer(5, 2, 101));
    }

    /** Guards against: a member with an old configuration quarantines a readmitted node, and the quorum is lost. */
    @Test
    void aNodeThatIsRefusedForItsDataIsSilentUntilTheyAreNamed() {
        long before = metadata.now().data();
        door.dismissed(DisconnectReason.UNKNOWN_MEMBER, "who are you", N2);
        assertFalse(door.identity().isQuarantined());
        door.dismissed(DisconnectReason.OLD_DATA, "gone back in time", N2);
        assertTrue(door.identity().isQuarantined());
        assertTrue(door.identity().takeAnnouncement());
        assertFalse(door.identity().takeAnnouncement());
        long after = metadata.now().data();
        assertNotEquals(before, after, "nobody could tell these data from those that are lost");
        door.dismissed(DisconnectReason.OLD_DATA, "said by another one", N2);
        assertEquals(after, metadata.now().data());
        assertEquals(Wish.AGAIN, door.passport(0, null).wish());

        Membership named = THREE.with(List.of(new Change(
                N1, Standing.VOTER, MemberInfo.of("n1").withData(after).encode())));
        status = status(named, 3, 3);
        door.tick(0);
        assertFalse(door.identity().isQuarantined());
        assertNull(door.identity().rejectionReason());
        status = status(named, 3, 0);
        assertEquals(
                3, door.passport(0, null).namedAt(), "a log that was just opened may not know that this is committed");
        writeMetadata();
        assertEquals(
                metadata.now(),
                NodeMetadataFile.open(new FileDevice(directory), NodeMetadata.fresh(0, false))
                        .metadata());
    }

    @Test
    void whoeverAsksToBeTakenInIsRememberedForAWhile() {
        Hello stranger = Objects.requireNonNull(n2(5, 1, 100, Wish.VOTER));
        status = status(Membership.ofVoters(N1), 1, 1);
        door.asked(stranger);
        JoinRequests.Claim claim = door.claims().all().iterator().next();
        assertFalse(claim.lost());
        assertTrue(claim.votes());
        assertEquals("h2:2", claim.address());
        door.tick(claim.at() + 11_000_000_000L);
        assertTrue(door.claims().all().isEmpty());
    }

    /** Seed 32185 of those: a node was removed seconds after it had joined, and its old wish brought it back. */
    @Test
    void aWishThatWasGrantedIsForgottenSoThatItUndoesNoRemoval() {
        status = status(Membership.ofVoters(N1), 1, 1);
        door.asked(n2(5, 1, 100, Wish.VOTER));
        door.tick(1);
        assertEquals(1, door.claims().all().size());
        status = status(naming(5), 3, 2);
        door.tick(1);
        assertEquals(1, door.claims().all().size(), "that is not committed");
        status = status(naming(5), 3, 3);
        door.tick(1);
        assertTrue(door.claims().all().isEmpty());
    }

    /** It was refused for other data, which is a wish as well; then it was stopped and removed, and that undid it. */
    @Test
    void whoeverWasRemovedIsNotTakenInAgainForWhatItWantedBefore() {
        assertNull(answer(5, 1, 100));
        door.asked(n2(6, 1, 101, Wish.VOTER));
        assertEquals(1, door.claims().all().size());
        door.claims().left(THREE, Membership.ofVoters(N1, N2));
        assertEquals(1, door.claims().all().size(), "somebody else has left");
        door.claims().left(THREE, Membership.ofVoters(N1));
        assertTrue(door.claims().all().isEmpty());
    }

    /** Seed 31040 of those: the removed node did not know that it was, and silenced one that had just joined. */
    @Test
    void whoeverIsNoMemberAnyMoreSilencesNobody() {
        status = status(Membership.ofVoters(N1), 1, 1);
        door.dismissed(DisconnectReason.OTHER_DATA, "I know you by other data", N2);
        assertFalse(door.identity().isQuarantined());
        assertNull(door.identity().rejectionReason());
        door.dismissed(DisconnectReason.OTHER_DATA, "I know you by other data", 0);
        assertTrue(door.identity().isQuarantined(), "who is not known by name is one of the configured addresses");
    }

    /** Guards against: a new voter accepts a removed node's rejection and never votes again. */
    @Test
    void whoeverIsAMemberOnlyInThePastOfAGroupThatCatchesUpSilencesNobody() {
        Membership named = naming("n1", metadata.now().data());
        Membership without =
                named.with(List.of(new Change(N2, Standing.GONE, null))).settled();
        groups(without, naming("n1", 77));
        door.dismissed(DisconnectReason.OTHER_DATA, "I know you by other data", N2);
        assertFalse(door.identity().isQuarantined());
        groups(without, THREE);
        door.dismissed(DisconnectReason.OTHER_DATA, "I know you by other data", N2);
        assertTrue(door.identity().isQuarantined(), "a founder votes with that member, though it is not named there");
    }

    @Test
    void aFounderThatNoGroupNamesBelievesAMemberOfAnyOfThem() {
        groups(naming("n1", 77), Membership.ofVoters(N1));
        door.dismissed(DisconnectReason.OTHER_DATA, "I know you by other data", N2);
        assertTrue(door.identity().isQuarantined());
    }

    @Test
    void theFoundersOfAGroupHaveASayOverWhoeverHasJoinedOnlyIfItVotesWithThem() {
        Membership without = naming("n1", 5)
                .with(List.of(new Change(N2, Standing.GONE, null)))
                .settled();
        List<Status> both = List.of(status(without, 1, 1), status(THREE, 1, 1));
        LoggedMembership logs = new LoggedMembership(() -> both, () -> both, () -> both);
        assertTrue(logs.hasLeft(N2, N1, NodeMetadata.fresh(5, true)));
        assertFalse(logs.hasLeft(N2, N1, NodeMetadata.fresh(5, true).settled()));
    }

    /** A backup may be older than all members that are left. */
    @Test
    void aNodeThatHasGoneBackInTimeBelievesItWhoeverSaysSo() {
        status = status(Membership.ofVoters(N1), 1, 1);
        long before = metadata.now().data();
        door.dismissed(DisconnectReason.OLD_DATA, "gone back in time", N2);
        assertTrue(door.identity().isQuarantined());
        assertNotEquals(before, metadata.now().data());
    }

    /** The log named it by its old data again before it could connect, and so on for ever. */
    @Test
    void whoeverKeepsNothingStaysNamedByTheDataWithWhichItWasTakenInAgain() {
        open(NodeMetadataFile.inMemory(NodeMetadata.fresh(1, false)));
        assertNull(answer(5, 0, 100));
        assertEquals(5, door.completed(N2, MemberInfo.of("n2").withData(4)).data(), "nobody else has taken it in");
        assertEquals(DisconnectReason.OTHER_DATA, answer(6, 0, 101));
        assertEquals(6, door.completed(N2, MemberInfo.of("n2").withData(6)).data());
        status = status(naming(6), 3, 3);
        assertNull(answer(6, 0, 101));
    }

    /** Seed 5207831: its own log did not know yet what was committed, so a node that was behind silenced it. */
    @Test
    void whoeverHasItsVoteIsNamedForGood() {
        Membership votes = THREE.with(List.of(
                new Change(N1, Standing.VOTER, MemberInfo.of("n1").withData(1).encode()),
                new Change(N2, Standing.VOTER, MemberInfo.of("n2").withData(6).encode())));
        assertNull(answer(5, 1, 100));
        status = status(votes, 3, 0);
        assertEquals(2, door.passport(0, null).namedAt());
        assertNull(answer(6, 1, 101));
    }
}
