package io.muster.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Watches the compiler threads of other JVMs, through Linux's {@code /proc}. */
public final class Compilers {
    /** The share of one core that all compilers together may take when they are at rest. */
    private static final double REST_SHARE = 0.05;

    private final List<Long> processes;
    private final Map<Path, Long> nanosByThread = new HashMap<>();
    private long checked;

    /** A load that takes a few seconds. */
    public interface Step {
        /** Runs the load. */
        void run() throws IOException, InterruptedException;
    }

    /** Watches the JVMs with some process ids. */
    public Compilers(List<Long> processes) {
        this.processes = List.copyOf(processes);
    }

    /** Repeats a load until the compilers have rested during two runs of it. Says so if the time is over before. */
    public void warmUp(Duration limit, Step load) throws IOException, InterruptedException {
        long begin = System.nanoTime();
        var _ = haveRested();
        for (int quiet = 0; quiet < 2; quiet = haveRested() ? quiet + 1 : 0) {
            if (System.nanoTime() - begin > limit.toNanos()) {
                System.err.println("The compilers are still busy after " + limit.toSeconds() + " s");
                return;
            }
            load.run();
        }
    }

    /** Returns whether the compilers have rested since the last call. */
    private boolean haveRested() throws IOException {
        long used = 0;
        for (long process : processes) {
            try (Stream<Path> threads = Files.list(Path.of("/proc", Long.toString(process), "task"))) {
                used += threads.mapToLong(this::newNanos).sum();
            }
        }
        long before = checked;
        checked = System.nanoTime();
        return used < REST_SHARE * (checked - before);
    }

    private long newNanos(Path thread) {
        try {
            if (!Files.readString(thread.resolve("comm")).matches("(?s)C[12] Compiler.*")) {
                return 0;
            }
            long nanos =
                    Long.parseLong(Files.readString(thread.resolve("schedstat")).split(" ", -1)[0]);
            Long before = nanosByThread.put(thread, nanos);
            return before == null ? nanos : nanos - before;
        } catch (IOException ended) {
            return 0;
        }
    }
}
