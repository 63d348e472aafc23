package io.muster.platform;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.node.fixture.LogLines;
import io.muster.node.threads.NodeEnvironment;
import org.junit.jupiter.api.Test;

class EventLoopsTest {
    private static void waitOn(String thread) throws InterruptedException {
        Thread.ofPlatform()
                .name(thread)
                .start(() -> NodeEnvironment.REAL.park("a call", 1))
                .join();
    }

    @Test
    void aWaitOnAnEventLoopIsReportedOnce() throws InterruptedException {
        try (LogLines lines = new LogLines()) {
            waitOn("vert.x-worker-thread-1");
            assertEquals(0, lines.with("MUSTER-0712").size());
            waitOn("vert.x-eventloop-thread-0");
            waitOn("vert.x-eventloop-thread-1");
            assertEquals(1, lines.with("MUSTER-0712").size());
        }
    }
}
