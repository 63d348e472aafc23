package io.muster.example;

import io.muster.testing.process.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Samples the memory of node processes on Linux, and keeps the peaks in MiB. */
final class MemoryWatch implements AutoCloseable {
    private final Map<String, Long> anonymous = new ConcurrentSkipListMap<>();
    private final Map<String, Long> resident = new ConcurrentSkipListMap<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

    MemoryWatch(List<NodeProcess> nodes) {
        for (NodeProcess node : nodes) {
            ProcessHandle process = ProcessHandle.current()
                    .children()
                    .filter(child ->
                            child.info().commandLine().orElse("").contains("-Dserver.port=" + node.httpPort() + " "))
                    .findFirst()
                    .orElseThrow();
            var _ = timer.scheduleWithFixedDelay(() -> sample(node.id(), process), 0, 100, TimeUnit.MILLISECONDS);
        }
    }

    private void sample(String id, ProcessHandle process) {
        try {
            for (String line : Files.readAllLines(Path.of("/proc/" + process.pid() + "/status"))) {
                if (line.startsWith("RssAnon:") || line.startsWith("VmHWM:")) {
                    long mebibytes = Long.parseLong(line.replaceAll("\\D", "")) >> 10;
                    (line.startsWith("RssAnon:") ? anonymous : resident).merge(id, mebibytes, Math::max);
                }
            }
        } catch (IOException ended) {
            // The peaks of a process that has ended are final.
        }
    }

    /** Returns the most anonymous memory of any process. The kernel can reclaim the rest, which files back. */
    long peak() {
        return Collections.max(anonymous.values());
    }

    @Override
    public String toString() {
        return "peak anonymous " + anonymous + ", with mapped files " + resident;
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
