package io.muster.node.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplyContext;
import io.muster.Consistency;
import io.muster.DataDirectory;
import io.muster.MusterConfig;
import io.muster.MusterNode;
import io.muster.StateMachine;
import io.muster.WriteOptions;
import io.muster.log.FileDevice;
import io.muster.node.fixture.Await;
import io.muster.node.fixture.Cluster;
import io.muster.node.fixture.Journal;
import io.muster.node.threads.NodeEnvironment;
import io.muster.spi.CommandHandler;
import io.muster.spi.Storage;
import io.muster.wire.ClusterId;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A group that is retired and begins again, on nodes with real sockets, which ask their peers before they start. */
@Tag("slow")
class SupersededLogsTest {
    private static final String GROUP = "votes";

    private final List<Integer> ports = List.of(Cluster.freePort(), Cluster.freePort(), Cluster.freePort());
    private final Map<Integer, MusterNode> nodes = new TreeMap<>();
    private final Map<Integer, Journal> journals = new TreeMap<>();
    private int voters = 3;

    @TempDir
    Path directory;

    @AfterEach
    void stopAll() {
        nodes.values().forEach(MusterNode::close);
        nodes.clear();
    }

    private void deploy(boolean withGroup, int... members) {
        stopAll();
        for (int member : members) {
            start(member, data(member), withGroup);
        }
    }

    /** A deployment without the group has retired it once its nodes are ready. */
    private void retire(int... members) {
        deploy(false, members);
        nodes.values()
                .forEach(node ->
                        Await.until("it is ready", () -> node.glance("other").ready()));
    }

    private Path data(int member) {
        return directory.resolve("n" + member);
    }

    private MusterConfig config(int member, Path data, boolean withGroup) {
        Map<String, String> keys = new TreeMap<>(Map.of(
                "muster.preset",
                "testing",
                "muster.node.id",
                "n" + member,
                "muster.node.port",
                ports.get(member).toString(),
                "muster.data.dir",
                data.toString(),
                "muster.log.segment-size",
                "64KiB",
                "muster.limits.command-size",
                "1KiB",
                "muster.snapshot.entries",
                "20",
                "muster.compaction.retain-entries",
                "5",
                "muster.history.retention",
                "1h",
                "muster.groups.retired",
                withGroup ? "" : GROUP));
        if (voters > 1) {
            keys.put(
                    "muster.peers",
                    IntStream.range(0, voters)
                            .mapToObj(i -> "n" + i + "=127.0.0.1:" + ports.get(i))
                            .collect(Collectors.joining(",")));
        }
        return MusterConfig.read(keys::get, keys.keySet()).orThrow();
    }

    private void start(int member, Path data, boolean withGroup) {
        journals.put(member, new Journal());
        Map<String, CommandHandler> handlers = new TreeMap<>(Map.of("other", CommandHandler.NONE));
        if (withGroup) {
            handlers.put(GROUP, journals.get(member));
        }
        nodes.put(member, MusterNode.start(config(member, data, withGroup), handlers, 0, Storage.STANDARD));
    }

    private List<String> write(int member, String line, int times) {
        for (int i = 0; i < times; i++) {
            nodes.get(member)
                    .group(GROUP)
                    .call(line.getBytes(StandardCharsets.UTF_8), WriteOptions.of(Cluster.TIMEOUT));
        }
        return Collections.nCopies(times, line);
    }

    private List<String> read(int member) {
        Await.until("it is ready", () -> nodes.get(member).glance(GROUP).ready());
        return nodes.get(member)
                .group(GROUP)
                .read(Consistency.LINEARIZABLE, Cluster.TIMEOUT, journals.get(member)::lines);
    }

    /** Returns whether a member has retained files. The successor has too few writes for a snapshot. */
    private boolean hasHistory(int member) {
        FileDevice files = new FileDevice(data(member));
        return files.list("history").stream().anyMatch(name -> !name.endsWith(".tmp"));
    }

    @Test
    void aMemberThatMissedTheRetirementJoinsTheSuccessorAndKeepsItsOldLog() {
        deploy(true, 0, 1, 2);
        List<String> old = write(0, "old", 70);
        assertEquals(old, read(2));
        Await.until("it has a history", () -> hasHistory(2));
        retire(0, 1);
        deploy(true, 0, 1);
        List<String> fresh = write(0, "new", 3);
        assertEquals(fresh, read(1));

        start(2, data(2), true);
        assertEquals(fresh, read(2));
        assertFalse(hasHistory(2), "the history of the retired group is left");
        deploy(true, 1, 2);
        assertEquals(fresh, read(2));
        assertFalse(Files.exists(data(2).resolve("superseded-2")));

        stopAll();
        Path aside = data(2).resolve("superseded-1");
        DataDirectory.at(aside).unsafeNewCluster("n2 goes on alone");
        voters = 1;
        start(2, aside, true);
        assertEquals(old, read(2));
    }

    /** The previous release could retire the catalog, and a node that had missed that marked its log. */
    @Test
    void aSupersededCatalogTakesItsCreatedGroupsAside() {
        voters = 1;
        try (MusterNode node = withKinds(data(0))) {
            node.administration().createGroup("tenant", "sum", Cluster.TIMEOUT).write(5, Cluster.TIMEOUT);
        }
        NodeStorage storage = open(0);
        long term = storage.restored(GroupIds.CATALOG).hardState().term();
        SupersededLogs.mark(storage.log(), GroupIds.CATALOG, Generation.successorTerm(term));
        storage.log().force();
        storage.close();

        storage = open(0);
        Set<Integer> left = storage.log().groups();
        storage.close();

        assertTrue(left.stream().noneMatch(id -> id < 0), left::toString);
        Path aside = data(0).resolve("superseded-1");
        DataDirectory.at(aside).unsafeNewCluster("n0 goes on alone");
        try (MusterNode node = withKinds(aside)) {
            Await.until("the group runs", () -> node.groups().contains("tenant"));
            assertEquals(6, node.group("tenant").<Integer>write(1, Cluster.TIMEOUT));
        }
    }

    static final class Sum implements StateMachine<Integer, Integer> {
        private int sum;

        @Override
        public Integer apply(Integer number, ApplyContext context) {
            sum += number;
            return sum;
        }
    }

    private static MusterNode withKinds(Path data) {
        return MusterNode.builder()
                .nodeId("n0")
                .port(0)
                .dataDirectory(data)
                .property("muster.preset", "testing")
                .property("muster.log.segment-size", "64KiB")
                .property("muster.limits.command-size", "1KiB")
                .kind("sum", Sum::new)
                .start();
    }

    private NodeStorage open(int member) {
        return NodeStorage.open(
                config(member, data(member), false),
                NodeStorage.Origin.joining(ClusterId.UNKNOWN),
                List.of(GroupIds.idOf("other")),
                Set.of(),
                NodeEnvironment.REAL,
                Storage.STANDARD);
    }

    private long storedTerm(int member) {
        NodeStorage storage = open(member);
        try {
            return storage.restored(GroupIds.idOf(GROUP)).hardState().term();
        } finally {
            storage.close();
        }
    }

    @Test
    void aNodeWithoutTheGroupFollowsTheGenerationOfARecovery() {
        voters = 1;
        deploy(true, 0);
        write(0, "old", 1);
        stopAll();
        DataDirectory.at(data(0)).unsafeNewCluster("n0 goes on alone");
        long successor = Generation.successorTerm(storedTerm(0));
        retire(0);
        stopAll();
        assertEquals(successor, storedTerm(0));
    }

    @Test
    void aGroupThatOneOfTwoVotersListsAsRetiredKeepsItsState() {
        voters = 2;
        deploy(true, 0, 1);
        List<String> old = write(0, "old", 3);
        deploy(true, 1);
        start(0, data(0), false);
        Await.until("it is ready", () -> nodes.get(0).glance("other").ready());
        deploy(true, 0, 1);
        assertEquals(old, read(0));
        retire(0, 1);
        deploy(true, 0, 1);
        assertEquals(write(0, "new", 1), read(1));
    }

    @Test
    void aForcedRecoveryLeavesARetiredGroupRetired() {
        deploy(true, 0, 1, 2);
        assertEquals(write(0, "old", 3), read(0));
        retire(0, 1);
        stopAll();
        assertEquals(
                1,
                DataDirectory.at(data(0))
                        .unsafeNewCluster("n0 goes on alone")
                        .groups()
                        .size());
        voters = 1;
        deploy(true, 0);
        assertEquals(List.of(), read(0));
    }
}
