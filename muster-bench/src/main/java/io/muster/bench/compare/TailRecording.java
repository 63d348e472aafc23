package io.muster.bench.compare;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import jdk.jfr.Event;
import jdk.jfr.Name;
import jdk.jfr.Recording;
import jdk.jfr.StackTrace;

/** Records the slow requests of a node's process, and what might have delayed them, for {@link TailCauses}. */
final class TailRecording {
    static final String REQUEST = "bench.Request";
    static final Duration SAMPLE = Duration.ofMillis(10);

    private static final Duration SLOW = Duration.ofMillis(2);

    private final Recording recording = new Recording();

    /** The end of a request. */
    @Name(REQUEST)
    @StackTrace(false)
    static final class Request extends Event {
        long nanos;
    }

    /** Starts a recording. */
    TailRecording() {
        recording.enable(REQUEST);
        recording.enable("jdk.GCPhasePause");
        recording.enable("jdk.Compilation").withThreshold(SLOW);
        recording.enable("jdk.FileForce").withThreshold(SLOW).withoutStackTrace();
        recording.enable("jdk.ExecutionSample").withPeriod(SAMPLE);
        // TailCauses ignores the following events. A profiler can display them.
        recording.enable("jdk.NativeMethodSample").withPeriod(SAMPLE);
        recording.enable("jdk.ThreadCPULoad").withPeriod(Duration.ofSeconds(5));
        recording.enable("jdk.ObjectAllocationSample").with("throttle", "100/s");

        recording.start();
    }

    static void onRequest(long nanos) {
        if (nanos >= SLOW.toNanos()) {
            Request event = new Request();
            event.nanos = nanos;
            event.commit();
        }
    }

    void finish(Path file) throws IOException {
        try (recording) {
            recording.dump(file);
        }
    }
}
