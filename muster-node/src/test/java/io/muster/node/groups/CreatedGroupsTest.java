package io.muster.node.groups;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplyContext;
import io.muster.ClusterEvent;
import io.muster.Consistency;
import io.muster.DataDirectory;
import io.muster.Group;
import io.muster.GroupException;
import io.muster.GroupException.Reason;
import io.muster.Member;
import io.muster.Outcome;
import io.muster.StateMachine;
import io.muster.apply.typed.TypedStateMachine;
import io.muster.log.LogStore;
import io.muster.node.fixture.Await;
import io.muster.node.fixture.Cluster;
import io.muster.node.fixture.Directories;
import io.muster.node.fixture.Journal;
import io.muster.node.fixture.PassingLog;
import io.muster.node.fixture.WithCluster;
import io.muster.node.storage.ForcedRecoveryTest;
import io.muster.raft.Write;
import io.muster.read.ClientSession;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests groups that are created and deleted while the cluster runs. */
@Tag("deep")
class CreatedGroupsTest extends WithCluster {
    private static final String TENANT = "tenant-7";
    /** Id of the first group that is created. */
    private static final int FIRST = Integer.MIN_VALUE;

    /** A state machine that sums its commands. */
    static final class Sum implements StateMachine<Integer, Long> {
        private long sum;

        @Override
        public Long apply(Integer more, ApplyContext context) {
            sum += more;
            return sum;
        }

        long sum() {
            return sum;
        }
    }

    /** A second kind of state machine, which keeps the last command. */
    static final class Last implements StateMachine<String, String> {
        private String last = "";

        @Override
        public String apply(String next, ApplyContext context) {
            String before = last;
            last = next;
            return before;
        }
    }

    private void start(int nodes, int initialVoters) {
        cluster = Cluster.of(directory, nodes).initialVoters(initialVoters);
        cluster.kinds =
                Map.of("sum", () -> TypedStateMachine.of(new Sum()), "last", () -> TypedStateMachine.of(new Last()));
        cluster.startFirst(initialVoters);
    }

    private Group create(int by) {
        return cluster.get(by).node().administration().createGroup(TENANT, "sum", Cluster.TIMEOUT);
    }

    private void delete(int by) {
        cluster.get(by).node().administration().deleteGroup(TENANT, Cluster.TIMEOUT);
    }

    private static long add(Group group, int more) {
        return group.write(more, Cluster.TIMEOUT);
    }

    private Group on(int node) {
        Await.until(
                TENANT + " on node " + node,
                () -> cluster.get(node).node().groups().contains(TENANT));
        return cluster.get(node).node().group(TENANT);
    }

    private static long read(Group group) {
        Sum state = group.machine(Sum.class);
        return group.read(Consistency.LINEARIZABLE, Cluster.TIMEOUT, state::sum);
    }

    private static Reason reason(Runnable call) {
        return assertThrows(GroupException.class, call::run).reason();
    }

    @Test
    void creatingOrDeletingAGroupOnOneNodeTakesEffectOnAllNodes() {
        start(3, 3);
        List<ClusterEvent> events = new CopyOnWriteArrayList<>();
        cluster.get(0).node().listen(events::add);
        Group group = create(1);
        assertEquals(5, add(group, 5));
        assertEquals(7, add(on(2), 2));
        assertEquals(7, read(on(0)));
        create(0);
        assertEquals(9, add(on(0), 2), "it exists already");
        delete(2);
        GroupException gone = assertThrows(GroupException.class, () -> add(group, 1));
        assertEquals(Reason.GONE, gone.reason());
        assertEquals(Outcome.DEFINITE, gone.outcome());
        assertTrue(gone.getMessage().contains(TENANT));
        assertEquals(Reason.GONE, reason(() -> read(group)));
        assertEquals(Reason.GONE, reason(() -> group.read(Consistency.LOCAL, Cluster.TIMEOUT, () -> 0)));
        assertEquals(Reason.GONE, reason(group::status));
        Await.until(
                "it is gone from all",
                () -> cluster.running().stream()
                        .noneMatch(member -> member.node().groups().contains(TENANT)));
        assertEquals(Reason.GONE, reason(() -> cluster.get(0).node().group(TENANT)));
        Await.until("events tell of it", () -> events.stream().anyMatch(e -> e instanceof ClusterEvent.GroupDeleted));
        assertTrue(events.stream().anyMatch(e -> e instanceof ClusterEvent.GroupBegun));
        delete(0);
    }

    @Test
    void recreatedGroupStartsEmpty() {
        start(3, 3);
        for (int generation = 1; generation <= 5; generation++) {
            Group group = create(generation % 3);
            assertEquals(generation, add(group, generation), "life " + generation);
            assertEquals(2L * generation, add(on((generation + 1) % 3), generation));
            delete((generation + 2) % 3);
        }
    }

    /** Otherwise the old group's token would block the client's reads forever. */
    @Test
    void clientSessionStillWorksAfterItsGroupIsDeletedAndRecreated() {
        start(1, 1);
        ClientSession client = ClientSession.begin();
        Group old = create(0).in(client);
        for (int i = 0; i < 20; i++) {
            add(old, 1);
        }
        delete(0);
        Group next = create(0).in(client);
        Sum state = next.machine(Sum.class);
        assertEquals(0, next.read(Consistency.SESSION, Cluster.TIMEOUT, state::sum));
        assertEquals(1, add(next, 1));
        assertEquals(1, next.read(Consistency.SESSION, Cluster.TIMEOUT, state::sum));
    }

    @Test
    void deletingAGroupFreesItsDiskSpace() {
        cluster = Cluster.of(directory, 1).with("muster.snapshot.entries", "10");
        cluster.kinds = Map.of("sum", () -> TypedStateMachine.of(new Sum()));
        List<LogStore> logs = new ArrayList<>();
        cluster.log = opened -> {
            logs.add(opened);
            return opened;
        };
        cluster.start(0);
        Group group = create(0);
        for (int i = 0; i < 50; i++) {
            add(group, 1);
        }
        Path snapshots = cluster.data(0).resolve("snap");
        Await.until("a snapshot", () -> files(snapshots, "8").findAny().isPresent());
        delete(0);
        Await.until("no snapshot", () -> files(snapshots, "8").findAny().isEmpty());
        cluster.stop(0);
        assertEquals(Set.of(1, 2), logs.getFirst().groups());
    }

    /** Lists the snapshot files of a group. The ids of created groups start at hexadecimal 80000000. */
    private static Stream<String> files(Path snapshots, String group) {
        String[] names = snapshots.toFile().list();
        return names == null ? Stream.of() : Stream.of(names).filter(name -> name.startsWith(group));
    }

    @Test
    void invalidGroupRequestsAreRefusedWithAReason() {
        start(1, 1);
        create(0);
        var administration = cluster.get(0).node().administration();
        assertEquals(Reason.OTHER_KIND, reason(() -> administration.createGroup(TENANT, "last", Cluster.TIMEOUT)));
        assertEquals(Reason.FIXED, reason(() -> administration.createGroup(Cluster.GROUP, "sum", Cluster.TIMEOUT)));
        assertEquals(Reason.FIXED, reason(() -> administration.deleteGroup(Cluster.GROUP, Cluster.TIMEOUT)));
        assertThrows(
                IllegalArgumentException.class, () -> administration.createGroup("No Name", "sum", Cluster.TIMEOUT));
        assertThrows(IllegalArgumentException.class, () -> administration.createGroup("x", "none", Cluster.TIMEOUT));
        assertEquals(List.of(Cluster.GROUP, TENANT), cluster.get(0).node().groups());
    }

    @Test
    void creatingAGroupFailsAtTheConfiguredGroupLimit() {
        cluster = Cluster.of(directory, 1).with("muster.limits.groups", "2");
        cluster.kinds = Map.of("sum", () -> TypedStateMachine.of(new Sum()));
        var administration = cluster.start(0).node().administration();
        administration.createGroup("a", "sum", Cluster.TIMEOUT);
        administration.createGroup("b", "sum", Cluster.TIMEOUT);
        assertEquals(Reason.TOO_MANY, reason(() -> administration.createGroup("c", "sum", Cluster.TIMEOUT)));
        administration.deleteGroup("a", Cluster.TIMEOUT);
        administration.createGroup("c", "sum", Cluster.TIMEOUT);
    }

    /** Each segment's header lists all groups, and overflowing it would halt the node. */
    @Test
    void logSegmentSizeLimitsHowManyGroupsCanBeCreated() {
        cluster = Cluster.of(directory, 1)
                .with("muster.log.segment-size", "32KiB")
                .with("muster.limits.command-size", "2KiB");
        cluster.kinds = Map.of("sum", () -> TypedStateMachine.of(new Sum()));
        var administration = cluster.start(0).node().administration();
        for (int i = 0; i < 64; i++) {
            administration.createGroup("t" + i, "sum", Cluster.TIMEOUT);
        }
        GroupException full =
                assertThrows(GroupException.class, () -> administration.createGroup("more", "sum", Cluster.TIMEOUT));
        assertEquals(Reason.TOO_MANY, full.reason());
        assertTrue(full.getMessage().contains("muster.log.segment-size"), full::getMessage);
    }

    @Test
    void createReportsWhyTheStateMachineCouldNotBeCreated() {
        cluster = Cluster.of(directory, 1);
        cluster.kinds = Map.of("sum", () -> {
            throw new NoClassDefFoundError("com/example/Left");
        });
        cluster.start(0);
        GroupException absent = assertThrows(GroupException.class, () -> create(0));
        assertEquals(Reason.NOT_HERE, absent.reason());
        assertTrue(absent.getMessage().contains("com/example/Left"), absent::getMessage);
        delete(0);
    }

    /** A failure on the event loop would halt every node, again at each restart. */
    @Test
    void groupCreationFailsWithoutHaltingTheNodeIfHashingTheStateThrows() {
        cluster = Cluster.of(directory, 1);
        cluster.kinds = Map.of("sum", () -> new Journal() {
            @Override
            public long digest() {
                throw new IllegalStateException("planted");
            }
        });
        cluster.start(0);
        assertEquals(
                Reason.NOT_HERE,
                assertThrows(GroupException.class, () -> create(0)).reason());
        assertEquals(1, cluster.leader().write("goes on"));
    }

    /** The name is reused before this node has created the first group's state machine. */
    @Test
    void nodeErasesTheLogOfAGroupThatWasDeletedWhileStillStarting() {
        cluster = Cluster.of(directory, 3);
        cluster.kinds = Map.of("sum", () -> TypedStateMachine.of(new Sum()));
        cluster.start(0);
        cluster.start(1);
        CountDownLatch ready = new CountDownLatch(1);
        AtomicInteger made = new AtomicInteger();
        cluster.kinds = Map.of("sum", () -> {
            if (made.getAndIncrement() == 0) {
                await(ready);
            }
            return TypedStateMachine.of(new Sum());
        });
        Set<Integer> forgotten = ConcurrentHashMap.newKeySet();
        cluster.log = opened -> new PassingLog(opened) {
            @Override
            public void forget(int group) {
                super.forget(group);
                forgotten.add(group);
            }
        };
        cluster.start(2);
        create(0);
        Await.until("the last node makes it", () -> made.get() == 1);
        delete(0);
        assertEquals(1, add(create(1), 1));
        assertEquals(1, read(on(2)));
        ready.countDown();
        Await.until("the first one is forgotten", () -> forgotten.contains(FIRST));
        assertEquals(3, add(on(2), 2));
        assertEquals(Set.of(FIRST), forgotten);
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static boolean tells(Write.Append append, String word) {
        return append.entries().stream()
                .anyMatch(entry -> new String(entry.payload().toArray(), StandardCharsets.ISO_8859_1).contains(word));
    }

    /** After a crash, only the group's data shows which members could still form its quorum. */
    @Test
    void nodeErasesADeletedGroupOnlyAfterConfirmingTheDeletionInTheRaftLog() {
        cluster = Cluster.of(directory, 1);
        cluster.kinds = Map.of("sum", () -> TypedStateMachine.of(new Sum()));
        List<String> steps = new CopyOnWriteArrayList<>();
        cluster.log = opened -> new PassingLog(opened) {
            @Override
            public void write(List<Write> batch) {
                super.write(batch);
                for (Write write : batch) {
                    if (write instanceof Write.Append append && tells(append, "Left")) {
                        steps.add("left");
                    }
                }
            }

            @Override
            public void forget(int group) {
                super.forget(group);
                steps.add("forgotten");
            }
        };
        cluster.start(0);
        create(0);
        delete(0);
        Await.until("it is forgotten", () -> steps.contains("forgotten"));
        assertEquals(List.of("left", "forgotten"), steps);
    }

    @Test
    void createdGroupsSurviveARestart() {
        start(3, 3);
        Group group = create(0);
        assertEquals(5, add(group, 5));
        for (int i = 0; i < 3; i++) {
            cluster.stop(i);
        }
        cluster.startFirst(3);
        assertEquals(5, read(on(1)));
        assertEquals(6, add(on(2), 1));
    }

    @Test
    void nodeThatWasDownWhileAGroupWasDeletedAndRecreatedServesTheNewGroup() {
        start(3, 3);
        assertEquals(5, add(create(0), 5));
        on(2);
        cluster.stop(2);
        delete(0);
        assertEquals(1, add(create(1), 1));
        cluster.start(2);
        assertEquals(1, read(on(2)));
        assertEquals(3, add(on(2), 2));
    }

    /** Otherwise a thousand groups would publish the same event. */
    @Test
    void memberReachabilityEventsAreNotPublishedForGroupsCreatedAtRunTime() {
        start(3, 3);
        create(0);
        List<ClusterEvent> events = new CopyOnWriteArrayList<>();
        cluster.get(0).node().listen(events::add);
        cluster.awaitContact();
        cluster.stop(2);
        Await.until(
                "it is missed",
                () -> events.stream()
                        .anyMatch(event -> event instanceof ClusterEvent.MemberSuspected seen
                                && seen.node().equals("n3")));
        cluster.start(2);
        add(on(2), 1);
        delete(0);
        Await.until("all is told", () -> events.stream().anyMatch(event -> event instanceof ClusterEvent.GroupDeleted));
        assertFalse(events.stream()
                .anyMatch(event -> (event instanceof ClusterEvent.MemberSuspected gone
                                && gone.group().equals(TENANT))
                        || (event instanceof ClusterEvent.MemberJoined back
                                && back.group().equals(TENANT))));
    }

    /** The node may have lost votes that it cast in those groups. */
    @Test
    void wipedNodeBecomesAVoterAgainInAGroupCreatedAtRunTime() {
        start(3, 3);
        Group group = create(0);
        assertEquals(5, add(group, 5));
        on(2);
        cluster.stop(2);
        Directories.wipe(cluster.data(2));
        assertEquals(6, add(group, 1));
        cluster.start(2);
        assertEquals(6, read(on(2)));
        cluster.awaitVoters(TENANT, 3);
        cluster.stop(1);
        assertEquals(8, add(on(2), 2));
    }

    /** The other nodes return empty, and must not bootstrap a group that the survivor still holds. */
    @Test
    void aGroupCreatedAtRunTimeKeepsItsStateAfterAForcedRecovery() {
        start(3, 3);
        assertEquals(5, add(create(0), 5));
        for (int i = 0; i < 3; i++) {
            // The surviving node must hold the entries that the other two have acknowledged.
            assertEquals(5, read(on(i)));
        }
        for (int i = 0; i < 3; i++) {
            cluster.stop(i);
        }
        Directories.wipe(cluster.data(1));
        Directories.wipe(cluster.data(2));
        DataDirectory.at(cluster.data(0)).unsafeNewCluster(ForcedRecoveryTest.YES);
        cluster.startFirst(3);
        for (int i = 0; i < 3; i++) {
            assertEquals(5, read(on(i)));
        }
    }

    @Test
    void joiningNodeReplicatesTheGroupsCreatedAtRunTime() {
        start(4, 3);
        assertEquals(5, add(create(0), 5));
        cluster.start(3);
        assertEquals(5, read(on(3)));
        Await.until(
                "it votes there",
                () -> on(3).status().members().stream()
                        .anyMatch(member -> member.id().equals("n4") && member.role() == Member.Role.VOTER));
        cluster.get(0).node().administration().remove("n1", Cluster.TIMEOUT);
        cluster.stop(0);
        assertEquals(6, add(on(3), 1));
        delete(3);
        assertFalse(cluster.get(3).node().groups().contains(TENANT));
    }
}
