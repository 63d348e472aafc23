package io.muster.bench.compare;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordedFrame;
import jdk.jfr.consumer.RecordedThread;
import jdk.jfr.consumer.RecordingFile;
import org.jspecify.annotations.Nullable;

/**
 * Attributes each slow request of Muster to what any of the three nodes was doing meanwhile.
 *
 * <p>A request gets the first {@link Cause} that was active for a third of its time. The nodes share their cores, so
 * the work of one also delays the others.
 */
final class TailCauses {
    /** The causes, from those that stop a node to those that only compete with it. */
    private enum Cause {
        COLLECTOR("the collector"),
        SNAPSHOT("a snapshot"),
        DIGEST("a digest"),
        SYNC("a sync"),
        COMPILER("the compiler"),
        OTHER("a tick or the machine's scheduler");

        private final String title;

        Cause(String title) {
            this.title = title;
        }
    }

    private static final long SLOT_NANOS = 250_000;

    private record Request(int from, int to, long nanos) {}

    private final Map<Cause, BitSet> active = new EnumMap<>(Cause.class);
    private final List<Request> requests = new ArrayList<>();
    private final Instant origin;

    /** Prepares to read recordings that begin after {@code origin}. */
    TailCauses(Instant origin) {
        this.origin = origin;
    }

    void read(Path recording) throws IOException {
        for (RecordedEvent event : RecordingFile.readAllEvents(recording)) {
            Instant end = event.getEndTime();
            switch (event.getEventType().getName()) {
                case TailRecording.REQUEST -> {
                    long nanos = event.getLong("nanos");
                    requests.add(new Request(slot(end.minusNanos(nanos)), slot(end) + 1, nanos));
                }
                case "jdk.GCPhasePause" -> mark(Cause.COLLECTOR, event.getStartTime(), end);
                case "jdk.Compilation" -> mark(Cause.COMPILER, event.getStartTime(), end);
                case "jdk.FileForce" ->
                    mark(isSnapshotThread(event.getThread()) ? Cause.SNAPSHOT : Cause.SYNC, event.getStartTime(), end);
                case "jdk.ExecutionSample" ->
                    mark(sampled(event), end.minus(TailRecording.SAMPLE), end.plus(TailRecording.SAMPLE));
                default -> {}
            }
        }
    }

    private static boolean isSnapshotThread(@Nullable RecordedThread thread) {
        return thread != null && String.valueOf(thread.getJavaName()).contains("snapshot");
    }

    private static Cause sampled(RecordedEvent sample) {
        for (RecordedFrame frame : sample.getStackTrace().getFrames()) {
            String method = frame.getMethod().getType().getName() + "."
                    + frame.getMethod().getName();
            if (method.endsWith("CheckpointHistory.attempt") || method.endsWith("CheckpointHistory.inspectIfDue")) {
                return Cause.DIGEST;
            }
            if (method.endsWith("SnapshotScheduler.take") || method.contains(".SnapshotWorker.")) {
                return Cause.SNAPSHOT;
            }
        }
        return Cause.OTHER;
    }

    private int slot(Instant time) {
        return (int) Math.max(0, Duration.between(origin, time).toNanos() / SLOT_NANOS);
    }

    private void mark(Cause cause, Instant from, Instant to) {
        active.computeIfAbsent(cause, any -> new BitSet()).set(slot(from), slot(to) + 1);
    }

    private Cause causeOf(Request request) {
        return active.entrySet().stream()
                .filter(each ->
                        3 * each.getValue().get(request.from, request.to).cardinality() >= request.to - request.from)
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(Cause.OTHER);
    }

    /** Returns a table of the causes of the requests that took longer than {@code nanos}. */
    String format(long nanos) {
        List<Request> slow =
                requests.stream().filter(each -> each.nanos > nanos).toList();
        StringBuilder text = new StringBuilder("| Cause | Share | Longest, ms |\n|---|---:|---:|");
        for (Cause cause : Cause.values()) {
            List<Request> own =
                    slow.stream().filter(each -> causeOf(each) == cause).toList();
            text.append(String.format(
                    Locale.ROOT,
                    "%n| %s | %.0f %% | %.0f |",
                    cause.title,
                    100.0 * own.size() / Math.max(1, slow.size()),
                    own.stream().mapToLong(Request::nanos).max().orElse(0) / 1e6));
        }
        return text.toString();
    }
}
