package io.muster.service.internal.builds;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterConfig;
import io.muster.bytecode.CodeSources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The order of builds that come in different jars. */
class BuildHistoryTest {

    // The release 4539715e wrote these bytes for the history `second`, and every later one must read them.
    private static final String STORED =
            "81a3616c6c9282aa646566696e6974696f6e84a4636f646502a46e616d65a54f72646572a776657273696f6e00a76d65"
                    + "6d6265727392a26964a6726567696f6ea573696e6365ccc882aa646566696e6974696f6e84a4636f646501a46e616d65"
                    + "a54f72646572a776657273696f6e00a76d656d6265727391a26964a573696e63656491f4d6da";

    private static Definition order(long jar, String... members) {
        return new Definition(jar, "Order", 0, List.of(members));
    }

    private static BuildHistory node(Definition own, long started, BuildHistory... others) {
        BuildHistory history = new BuildHistory();
        history.addOwn(own, started);
        for (BuildHistory other : others) {
            history.merge(other.entries());
        }
        return history;
    }

    private final BuildHistory first = node(order(1, "id"), 100);
    private final BuildHistory second = node(order(2, "id", "region"), 200, first);

    @Test
    void aRollbackLacksANewMemberAndALaterBuildHasRemovedIt() {
        BuildHistory rolledBack = node(order(1, "id"), 300, second);
        Definition need = rolledBack.newerWith("Order.region").orElseThrow();
        assertTrue(second.has(need));
        assertFalse(first.has(need));
        assertEquals(Optional.empty(), rolledBack.newerWith("Order.fax"));
        assertEquals(Optional.empty(), node(order(3, "id"), 300, second).newerWith("Order.region"));
    }

    @Test
    void aClassThatIsFirstUsedAfterARollbackIsAsOldAsItsJar() {
        BuildHistory earlier = node(Definition.workflow("w", 1).in(7), 100);
        assertTrue(node(order(7, "id"), 300, earlier, second)
                .newerWith("Order.region")
                .isPresent());
    }

    @Test
    void aNodeDoesNotWaitForADefinitionOfItsOwnJarThatItCovers() {
        BuildHistory namesake = node(order(2, "id"), 300, second);
        assertEquals(
                Optional.empty(), node(order(2, "id", "region"), 400, namesake).newer());
    }

    @Test
    void aNewMemberIsFoundInARenamedClass() {
        BuildHistory renamed = node(new Definition(2, "Purchase", 0, List.of("id", "region")), 200);
        assertTrue(node(order(1, "id"), 100, renamed).newerWith("Order.region").isPresent());
    }

    @Test
    void aFullHistoryForgetsTheOldestBuildsOfOtherNodes() {
        for (int jar = 3; jar < 200; jar++) {
            first.merge(node(order(jar, "x".repeat(2000)), 100L * jar).entries());
        }
        List<Long> jars = first.entries().all().stream()
                .map(entry -> entry.definition().code())
                .toList();
        assertTrue(jars.containsAll(List.of(1L, 199L)) && !jars.contains(3L), jars.toString());
        long revision = first.revision();
        first.merge(node(order(3, "x".repeat(2000)), 300).entries());
        assertEquals(revision, first.revision());
    }

    @Test
    void theFileOfAReleaseIsRead(@TempDir Path directory) throws IOException {
        Files.createFile(directory.resolve("node.id"));
        Files.write(directory.resolve("definitions.state"), HexFormat.of().parseHex(STORED));
        Map<String, String> keys = Map.of("muster.data.dir", directory.toString());
        BuildHistory restarted = new BuildHistory();
        new HistoryFile(MusterConfig.read(keys::get, keys.keySet()).orThrow()).load(restarted);
        assertEquals(
                second.entries().all().stream()
                        .filter(entry -> !entry.definition().isNote())
                        .toList(),
                restarted.entries().all());
    }

    @Test
    void theFileKeepsTheOrderAndIsIgnoredIfDamaged(@TempDir Path directory) throws IOException {
        Files.createFile(directory.resolve("node.id"));
        Map<String, String> keys = Map.of("muster.data.dir", directory.toString());
        MusterConfig config = MusterConfig.read(keys::get, keys.keySet()).orThrow();
        new HistoryFile(config).save(second);
        BuildHistory restarted = new BuildHistory();
        new HistoryFile(config).load(restarted);
        assertEquals(second.entries(), restarted.entries());

        byte[] bytes = Files.readAllBytes(directory.resolve("definitions.state"));
        bytes[bytes.length - 5] ^= 1;
        Files.write(directory.resolve("definitions.state"), bytes);
        BuildHistory damaged = new BuildHistory();
        new HistoryFile(config).load(damaged);
        assertEquals(0, damaged.revision());
    }

    @Test
    void theClassesOfOneJarShareAHash() {
        assertEquals(CodeSources.hash(Test.class), CodeSources.hash(TempDir.class));
        assertNotEquals(CodeSources.hash(Test.class), CodeSources.hash(getClass()));
    }
}
