package io.muster.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.testing.scale.Timeouts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ReloadedFileTest {
    private final CompletableFuture<Boolean> proceed = new CompletableFuture<>();
    private ReloadedFile<String> file;

    @BeforeEach
    void holdAnotherThreadInAReloadThatIsDue(@TempDir Path directory) throws Exception {
        Path path = Files.writeString(directory.resolve("keys"), "old");
        CompletableFuture<Boolean> reading = new CompletableFuture<>();
        file = new ReloadedFile<>("keys", path, text -> {
            if (text.equals("new")) {
                reading.complete(true);
                proceed.join();
            }
            return text;
        });
        Files.writeString(path, "new");
        CompletableFuture.delayedExecutor(250, TimeUnit.MILLISECONDS, Thread::startVirtualThread)
                .execute(file::get);
        reading.get(Timeouts.scale(30), TimeUnit.SECONDS);
    }

    @AfterEach
    void release() {
        proceed.complete(true);
    }

    @Test
    void aConcurrentCallerWaitsForTheReloadAndGetsTheNewContent() {
        var _ = proceed.completeOnTimeout(true, 50, TimeUnit.MILLISECONDS);
        assertEquals("new", file.get());
    }

    @Test
    void aReadThatHangsLeavesThePreviousContentInUse() {
        assertEquals("old", file.get());
    }
}
