package io.muster.node.threads;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ShortTasksTest {
    private final List<String> ran = new ArrayList<>();
    private boolean exhausted = true;
    private boolean runsDespiteFailure;

    private final ShortTasks tasks = new ShortTasks(task -> new Thread() {
        @Override
        public void start() {
            if (!exhausted || runsDespiteFailure) {
                task.run();
            }
            if (exhausted) {
                throw new OutOfMemoryError("unable to create native thread");
            }
        }
    });

    @Test
    void taskWhoseThreadFailedToStartRunsOnRetry() {
        tasks.run("a", () -> ran.add("a"));
        tasks.run("b", () -> ran.add("b"));
        tasks.retry();
        assertEquals(List.of(), ran);
        exhausted = false;
        tasks.retry();
        assertEquals(List.of("a", "b"), ran);
    }

    @Test
    void aTaskRunsOnlyOnceIfThreadStartThrowsButTheThreadStillRuns() {
        runsDespiteFailure = true;
        tasks.run("a", () -> ran.add("a"));
        exhausted = false;
        tasks.retry();
        assertEquals(List.of("a"), ran);
    }
}
