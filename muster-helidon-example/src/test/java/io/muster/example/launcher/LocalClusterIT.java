package io.muster.example.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.process.Answer;
import io.muster.testing.scale.Timeouts;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the launcher as {@code run.sh} does. ArchetypeIT and WindowsIT run it in the background. */
class LocalClusterIT {
    @Test
    void aClusterAndItsClientRunUntilTheyAreInterrupted(@TempDir Path directory) throws Exception {
        Launcher launcher = new Launcher(
                directory,
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString()),
                Map.of());
        Launcher.Run cluster = launcher.run("2");
        try {
            String printed = cluster.await("Press Ctrl-C");
            assertTrue(
                    printed.matches("(?s).*Leader: n[12].*ui#token=\\w{64}.*--token-file \"[^\"]*my project.*"),
                    printed);
            Launcher.Run client = launcher.run("client");
            try {
                client.await("Press Ctrl-C");
                assertTrue(launcher.http(11).put("/kv/greeting", "hello").ok());
                assertEquals("hello", launcher.http(2).get("/kv/greeting").field("value"));
            } finally {
                client.process().destroy();
            }
            client.await("Stopped.");
            assertTrue(launcher.run("2").end(1).contains("is running already"));

            Matcher kill = Pattern.compile("(?s)kill the leader n(\\d).*?kill -9 (\\d+)")
                    .matcher(printed);
            assertTrue(kill.find(), printed);
            ProcessHandle leader =
                    ProcessHandle.of(Long.parseLong(kill.group(2))).orElseThrow();
            leader.destroyForcibly();
            leader.onExit().get(Timeouts.scale(1), TimeUnit.MINUTES);
            launcher.run("start").end(0);
            assertEquals(
                    "hello",
                    launcher.http(Integer.parseInt(kill.group(1)))
                            .get("/kv/greeting")
                            .field("value"));
        } finally {
            cluster.process().destroy();
        }
        cluster.await("The data is kept");
        assertEquals(Answer.NOT_SENT, launcher.http(1).get("/health/ready").code());
        assertTrue(launcher.run("start").end(1).contains("belongs to a cluster of 2 nodes"));
    }

    @Test
    void aStartPrintsWhyANodeIsNotReady(@TempDir Path directory) throws Exception {
        Launcher launcher = new Launcher(
                directory,
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString()),
                Map.of());
        launcher.listAnAbsentPeer();

        Launcher.Run cluster = launcher.run("1");
        try {
            cluster.await("n1: MUSTER-");
            assertTrue(cluster.process().isAlive(), cluster::output);
        } finally {
            cluster.process().destroy();
        }
        cluster.await("The data is kept");
    }
}
