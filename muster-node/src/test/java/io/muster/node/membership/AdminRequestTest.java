package io.muster.node.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MemberChange;
import io.muster.node.peer.MemberInfo;
import io.muster.node.storage.InitialVoters;
import io.muster.raft.Membership;
import io.muster.raft.Membership.Change;
import io.muster.raft.Membership.Standing;
import io.muster.wire.NodeKey;
import java.util.List;
import org.junit.jupiter.api.Test;

class AdminRequestTest {
    private static final Membership THREE =
            InitialVoters.of(List.of("n1", "n2", "n3")).membership();
    private static final Membership WITH_LEARNER = THREE.with(List.of(
            new Change(NodeKey.of("n4"), Standing.LEARNER, new MemberInfo("n4", "h4:4", 0, true, false).encode())));

    private static List<Change> open(Membership group, MemberChange... changes) {
        return AdminRequest.members(List.of(changes))
                .against(group, AdminRequestTest::withHandshakeAddress, key -> true);
    }

    /** Adds the address that a handshake would have reported. */
    private static MemberInfo withHandshakeAddress(long key, MemberInfo logged) {
        return logged.at("h" + key + ":1");
    }

    private static Change change(String id, Standing standing, MemberInfo profile) {
        return new Change(NodeKey.of(id), standing, profile.encode());
    }

    @Test
    void aMembershipRequestThatIsAlreadySatisfiedProducesNoChange() {
        assertEquals(List.of(), open(WITH_LEARNER, MemberChange.add("n4", "h4:4")));
        assertEquals(List.of(), open(THREE, MemberChange.promote("n1"), MemberChange.remove("n9")));
    }

    /** Guards against: a witness can become the only voter, and no node can ever lead. */
    @Test
    void aChangeThatWouldLeaveAWitnessAsTheOnlyVoterIsRefused() {
        AdminRequest others = AdminRequest.members(List.of(MemberChange.demote("n2"), MemberChange.remove("n3")));
        assertEquals(
                2,
                others.against(THREE, AdminRequestTest::withHandshakeAddress, key -> true)
                        .size());
        IllegalArgumentException refused = assertThrows(
                IllegalArgumentException.class,
                () -> others.against(
                        THREE,
                        (key, logged) -> withHandshakeAddress(key, logged).witness(key == NodeKey.of("n1")),
                        key -> true));
        assertEquals("no voter with a state would be left", refused.getMessage());
        IllegalArgumentException early = assertThrows(
                IllegalArgumentException.class, () -> others.against(THREE, (key, logged) -> logged, key -> true));
        assertTrue(String.valueOf(early.getMessage()).contains("[n1] have not connected"), early.getMessage());
    }

    @Test
    void membershipChangeIsRefusedIfNoRemainingVoterIsAllowedToLead() {
        AdminRequest others = AdminRequest.members(List.of(MemberChange.demote("n2"), MemberChange.remove("n3")));
        IllegalArgumentException refused = assertThrows(
                IllegalArgumentException.class,
                () -> others.against(THREE, AdminRequestTest::withHandshakeAddress, key -> key != NodeKey.of("n1")));
        assertTrue(String.valueOf(refused.getMessage()).contains("[n1] never lead"), refused.getMessage());
    }

    @Test
    void newMemberStartsAsALearnerAndIsPromotedByDefault() {
        assertEquals(
                List.of(change("n5", Standing.LEARNER, new MemberInfo("n5", "h5:5", 0, true, false))),
                open(THREE, MemberChange.add("n5", "h5:5")));
        assertEquals(
                List.of(change("n5", Standing.LEARNER, new MemberInfo("n5", "h5:5", 0, false, false))),
                open(THREE, MemberChange.addLearner("n5", "h5:5")));
        assertEquals(
                List.of(change("n4", Standing.LEARNER, new MemberInfo("n4", "h7:7", 0, true, false))),
                open(WITH_LEARNER, MemberChange.addLearner("n4", "h7:7")),
                "it has moved, and still wants to vote");
        assertEquals(List.of(), open(WITH_LEARNER, MemberChange.addLearner("n4", "h4:4")));
    }

    @Test
    void promotionRemovalAndDemotionFormOneConfigurationChange() {
        assertEquals(
                List.of(
                        change("n4", Standing.VOTER, new MemberInfo("n4", "h4:4", 0, false, false)),
                        new Change(NodeKey.of("n1"), Standing.GONE, null),
                        change("n2", Standing.LEARNER, MemberInfo.of("n2"))),
                open(WITH_LEARNER, MemberChange.promote("n4"), MemberChange.remove("n1"), MemberChange.demote("n2")));
    }

    @Test
    void aGroupThatFollowsTheCatalogPromotesBeforeItRemoves() {
        MemberInfo voter = new MemberInfo("n4", "h4:4", 0, false, false);
        Change joins = change("n4", Standing.LEARNER, voter.withPromotion(true));
        Membership four =
                WITH_LEARNER.with(List.of(change("n4", Standing.VOTER, voter))).settled();
        Change leaves = new Change(NodeKey.of("n1"), Standing.GONE, null);
        Membership replaced = four.with(List.of(leaves)).settled();
        assertEquals(List.of(), MemberAlignment.towards(WITH_LEARNER, WITH_LEARNER, _ -> true));
        assertEquals(List.of(joins), MemberAlignment.towards(THREE, replaced, _ -> true));
        assertEquals(List.of(), MemberAlignment.towards(WITH_LEARNER, replaced, _ -> true));
        assertEquals(List.of(leaves), MemberAlignment.towards(WITH_LEARNER, replaced, _ -> false));
        assertEquals(List.of(leaves), MemberAlignment.towards(four, replaced, _ -> true));

        Change observes = change("n4", Standing.LEARNER, voter);
        Membership observed = WITH_LEARNER.with(List.of(observes));
        assertEquals(List.of(observes), MemberAlignment.towards(four, observed, _ -> true));
        assertEquals(List.of(joins), MemberAlignment.towards(observed, four, _ -> true));
        assertEquals(List.of(observes), MemberAlignment.towards(THREE, observed, _ -> true));
    }

    @Test
    void nonMemberCannotBePromotedOrDemoted() {
        assertThrows(IllegalArgumentException.class, () -> open(THREE, MemberChange.promote("n4")));
        assertThrows(IllegalArgumentException.class, () -> open(THREE, MemberChange.demote("n4")));
    }

    @Test
    void requestsRoundTripAndMalformedBytesDecodeToNull() {
        AdminRequest members =
                AdminRequest.members(List.of(MemberChange.add("n5", "[::1]:5"), MemberChange.remove("n1")));
        assertEquals(members, AdminRequest.decode(members.encode().toArray()));
        AdminRequest leader = AdminRequest.leader(77);
        assertEquals(leader, AdminRequest.decode(leader.encode().toArray()));
        assertNull(AdminRequest.decode(new byte[] {1, 2, 3}));
        assertNull(AdminRequest.decode(new byte[] {(byte) 0x80}));
    }
}
