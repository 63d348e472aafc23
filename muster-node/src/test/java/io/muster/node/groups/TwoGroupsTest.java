package io.muster.node.groups;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.muster.CommandResult;
import io.muster.Member;
import io.muster.WriteOptions;
import io.muster.node.fixture.Await;
import io.muster.node.fixture.Cluster;
import io.muster.node.fixture.Directories;
import io.muster.node.fixture.WithCluster;
import io.muster.testing.scale.Timeouts;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node is a member of the cluster, so all its groups change, whichever nodes lead them. */
@Tag("slow")
class TwoGroupsTest extends WithCluster {
    private static final List<String> GROUPS = List.of(Cluster.GROUP, Cluster.SECOND);

    @BeforeEach
    void start() {
        cluster = Cluster.of(directory, 4).initialVoters(3).twoGroups();
        cluster.startFirst(3);
        cluster.leader();
        // Gives the groups different leaders, so that both leaders must make the change.
        String other = cluster.others(cluster.leader()).get(0).id();
        cluster.get(0).node().administration().transfer(Cluster.SECOND, other, Cluster.TIMEOUT);
        write("one");
    }

    private void write(String line) {
        GROUPS.forEach(group -> write(cluster.running().get(0), group, line));
    }

    private static void write(Cluster.Member by, String group, String line) {
        try {
            submit(by, group, line).get(Timeouts.scale(30), TimeUnit.SECONDS);
        } catch (InterruptedException | ExecutionException | TimeoutException e) {
            throw new AssertionError(group, e);
        }
    }

    private static CompletableFuture<CommandResult> submit(Cluster.Member by, String group, String line) {
        return by.node().group(group).submit(line.getBytes(StandardCharsets.UTF_8), WriteOptions.of(Cluster.TIMEOUT));
    }

    private static List<String> voters(Cluster.Member seenBy, String group) {
        return seenBy.node().status(group).members().stream()
                .filter(member -> member.role() == Member.Role.VOTER)
                .map(Member::id)
                .toList();
    }

    private void awaitVoters(int seenBy, String... ids) {
        for (String group : GROUPS) {
            Await.until(
                    group + " has voters " + List.of(ids),
                    () -> voters(cluster.get(seenBy), group).equals(List.of(ids))
                            && cluster.get(seenBy).node().status(group).ready());
        }
    }

    @Test
    void addingOrRemovingANodeChangesTheVotersOfEveryGroup() {
        cluster.start(3);
        awaitVoters(3, "n1", "n2", "n3", "n4");
        cluster.get(3).node().administration().remove("n1", Cluster.TIMEOUT);
        awaitVoters(3, "n2", "n3", "n4");
        cluster.stop(0);
        write("two");
    }

    /** The quarantine ends only when no group relies on the old directory. */
    @Test
    void wipedNodeBecomesAVoterAgainInEveryGroup() {
        int wiped = 0;
        cluster.stop(wiped);
        Directories.wipe(cluster.data(wiped));
        write("two");
        cluster.start(wiped);
        awaitVoters(wiped, "n1", "n2", "n3");
        write("three");
        assertEquals(3, cluster.get(wiped).read().size());
    }

    @Test
    void userCodeThatBlocksInOneGroupDelaysNoOther() throws Exception {
        CompletableFuture<CommandResult> blocked = submit(cluster.get(0), Cluster.GROUP, "block");
        Await.until(
                "the state is blocked on every node",
                () -> cluster.running().stream()
                        .allMatch(member ->
                                member.journal().blocked() && member.status().applierAgeMillis() > 20));
        for (Cluster.Member member : cluster.running()) {
            write(member, Cluster.SECOND, "two");
        }
        assertFalse(blocked.isDone());
        cluster.running().forEach(member -> member.journal().gate.countDown());
        assertNotNull(blocked.get(Timeouts.scale(30), TimeUnit.SECONDS));
    }
}
