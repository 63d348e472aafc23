package io.muster.node.groups;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.apply.typed.TypedStateMachine;
import io.muster.node.groups.GroupCatalog.Answer;
import io.muster.node.groups.GroupCatalog.Create;
import io.muster.node.groups.GroupCatalog.Delete;
import io.muster.node.groups.GroupCatalog.Left;
import io.muster.node.groups.GroupCatalog.Order;
import io.muster.node.groups.GroupCatalog.Verdict;
import io.muster.node.peer.MemberInfo;
import io.muster.node.storage.InitialVoters;
import io.muster.raft.Membership;
import io.muster.raft.Payload;
import io.muster.wire.NodeKey;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Applies commands to the catalog one at a time. */
@Tag("S21")
class GroupCatalogTest {
    private static final String NAME = "tenant";

    private final GroupCatalog catalog = new GroupCatalog();
    private Membership members = Membership.ofVoters(1, 2, 3);

    GroupCatalogTest() {
        catalog.begin(() -> members.encode());
    }

    private Answer create(String kind) {
        return order(new Create(NAME, kind, 2, catalog.ended(), Map.of()));
    }

    private Answer order(Order order) {
        return catalog.apply(order, 2);
    }

    private int listed() {
        return Objects.requireNonNull(catalog.groups().get(NAME)).id();
    }

    private void leftAfter(long term, long index, int id, long node, long... voters) {
        order(new Left(
                NAME,
                id,
                node,
                term,
                index,
                Membership.ofVoters(voters).encode().toArray()));
    }

    private void left(int id, long... nodes) {
        for (long node : nodes) {
            leftAfter(1, 1, id, node, 1, 2, 3);
        }
    }

    @Test
    void deletedGroupsNameIsReusableOnlyAfterAMajorityOfItsReplicasHasStopped() {
        int id = create("a").id();
        order(new Delete(NAME, id));
        left(id, 2);
        left(id, 2);
        assertEquals(Verdict.ENDING, create("a").verdict());
        left(id, 3);
        assertEquals(Set.of(), catalog.groups().keySet());
        assertEquals(Verdict.DONE, create("a").verdict());
    }

    @Test
    void recreatedGroupGetsANewId() {
        int id = create("a").id();
        assertEquals(id, create("a").id(), "it is there already");
        order(new Delete(NAME, id));
        left(id, 1, 2);
        int next = create("a").id();
        assertNotEquals(id, next);
        assertTrue(next < 0, "never that of a group that the application brings along");
    }

    /** A command may still be in flight after its caller has timed out. */
    @Test
    void delayedCommandsNeitherRecreateADeletedGroupNorDeleteANewOneOfTheSameName() {
        Order creation = new Create(NAME, "a", 2, catalog.ended(), Map.of());
        int id = order(creation).id();
        order(new Delete(NAME, id));
        left(id, 1, 2);
        assertEquals(Verdict.CHANGED, order(creation).verdict());
        assertFalse(catalog.groups().containsKey(NAME));
        int next = create("a").id();
        order(new Delete(NAME, id));
        left(id, 1, 2, 3);
        assertEquals(next, listed());
        assertFalse(Objects.requireNonNull(catalog.groups().get(NAME)).deleted());
    }

    /** Guards against: a delayed create command makes the group appear after its deletion. */
    @Test
    void delayedCreateIsRefusedIfADeleteOfTheSameGroupOvertakesIt() {
        Order creation = new Create(NAME, "a", 2, catalog.ended(), Map.of());
        assertEquals(0, order(new Delete(NAME, 0)).id());
        assertEquals(Verdict.CHANGED, order(creation).verdict());
        int id = create("a").id();
        assertEquals(id, order(new Delete(NAME, 0)).id(), "it came first, and is to be deleted by its id");
        assertFalse(Objects.requireNonNull(catalog.groups().get(NAME)).deleted());
    }

    /** Node 4 has replaced node 3 in the catalog, but the group's own configuration may not show that yet. */
    @Test
    void deletedGroupStaysListedUntilAMajorityOfItsOwnVotersHasStoppedIt() {
        int id = create("a").id();
        members = Membership.ofVoters(1, 2, 4);
        order(new Delete(NAME, id));
        left(id, 4);
        left(id, 2);
        assertEquals(id, listed(), "1 and 3 could still decide");
        left(id, 1);
        assertFalse(catalog.groups().containsKey(NAME));
    }

    /** One of two voters is permanently lost, and cannot form a quorum alone. */
    @Test
    void groupDeletionCompletesOnceTooFewVotersStillRunTheGroupToFormAQuorum() {
        int id = create("a").id();
        order(new Delete(NAME, id));
        leftAfter(2, 9, id, 3, 1, 3);
        assertFalse(catalog.groups().containsKey(NAME));
    }

    @Test
    void groupDeletionCompletesOnlyAfterAMajorityOfItsLatestVotersHasStopped() {
        int id = create("a").id();
        order(new Delete(NAME, id));
        leftAfter(2, 9, id, 1, 1, 4, 5);
        leftAfter(1, 1, id, 2, 1, 2, 3);
        assertEquals(id, listed(), "4 and 5 could still decide");
        leftAfter(2, 9, id, 5, 1, 4, 5);
        assertFalse(catalog.groups().containsKey(NAME));
    }

    /** Node 1 was the leader before node 2, and appended a configuration that no other node received. */
    @Test
    void deletingAGroupWaitsForAMajorityOfTheConfigurationWithTheHighestTerm() {
        int id = create("a").id();
        members = Membership.ofVoters(2, 3, 5, 6, 7);
        order(new Delete(NAME, id));
        leftAfter(4, 21, id, 1, 1, 2, 3, 4);
        leftAfter(5, 13, id, 2, 2, 3, 5, 6, 7);
        leftAfter(5, 13, id, 3, 2, 3, 5, 6, 7);
        assertEquals(id, listed(), "5, 6 and 7 could still decide");
        leftAfter(5, 13, id, 5, 2, 3, 5, 6, 7);
        assertFalse(catalog.groups().containsKey(NAME));
    }

    @Test
    void deletionOfAGroupThatLostItsQuorumCompletesOnceAllClusterVotersConfirmIt() {
        int id = create("a").id();
        members = Membership.ofVoters(1, 7, 8);
        order(new Delete(NAME, id));
        left(id, 1, 7);
        assertEquals(id, listed());
        left(id, 8);
        assertFalse(catalog.groups().containsKey(NAME));
    }

    @Test
    void createIsRefusedForANameUsedByAnotherStateMachineTypeOrAtTheGroupLimit() {
        create("a");
        Answer other = create("b");
        assertEquals(Verdict.OTHER_KIND, other.verdict());
        assertEquals("a", other.kind());
        order(new Create("second", "a", 2, catalog.ended(), Map.of()));
        assertEquals(
                Verdict.TOO_MANY,
                order(new Create("third", "a", 2, catalog.ended(), Map.of())).verdict());
    }

    @Test
    void listOfCreatedGroupsSurvivesSavingAndLoadingASnapshot() throws Exception {
        int id = create("a").id();
        order(new Delete(NAME, id));
        left(id, 1);
        ByteArrayOutputStream saved = new ByteArrayOutputStream();
        TypedStateMachine.of(catalog).save(saved);
        GroupCatalog other = new GroupCatalog();
        other.begin(() -> members.encode());
        long before = other.version();
        TypedStateMachine.of(other).load(new ByteArrayInputStream(saved.toByteArray()));
        assertNotEquals(before, other.version());
        assertEquals(Set.of(NAME), other.groups().keySet());
        other.apply(new Left(NAME, id, 2, 1, 1, members.encode().toArray()), 2);
        assertEquals(Set.of(), other.groups().keySet());
        assertNotEquals(
                id, other.apply(new Create(NAME, "a", 2, 1, Map.of()), 2).id());
    }

    /** Otherwise a node that joined later would not know that it is an initial member of the group. */
    @Test
    void aNewGroupRecordsTheKnownDataDirectoryIdsOfItsMembers() {
        members = InitialVoters.of(List.of("n1", "n2")).membership();
        order(new Create(NAME, "a", 2, 0, Map.of(NodeKey.of("n2"), 7L)));
        Membership first = Membership.decode(
                Payload.wrap(Objects.requireNonNull(catalog.groups().get(NAME)).members()));
        assertEquals(
                0,
                MemberInfo.of(Objects.requireNonNull(first.member(NodeKey.of("n1"))))
                        .directoryId());
        assertEquals(
                7,
                MemberInfo.of(Objects.requireNonNull(first.member(NodeKey.of("n2"))))
                        .directoryId());
        assertEquals(2, first.electorate().voters().size());
    }
}
