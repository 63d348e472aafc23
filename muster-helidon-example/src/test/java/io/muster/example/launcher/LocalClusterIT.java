package io.muster.example.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.process.Answer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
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
        } finally {
            cluster.process().destroy();
        }
        cluster.await("The data is kept");
        assertEquals(Answer.NOT_SENT, launcher.http(1).get("/health/ready").code());
        assertTrue(launcher.run("start").end(1).contains("belongs to a cluster of 2 nodes"));
    }
}
