package io.muster.node.threads;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.util.function.LongSupplier;

/** Times the work of one thread, without garbage collections and the time for which it waits for a processor. */
final class Stopwatch {
    /** The most by which a busy machine is assumed to stretch work. The rest may be I/O, which no counter shows. */
    private static final int STRETCH_MAX = 10;

    /** The counters of a thread. {@code cpu} is negative if the JVM does not measure it. */
    record Reading(long elapsed, long cpu, long waits) {
        long since(Reading start) {
            long all = elapsed - start.elapsed;
            // Code that sleeps or waits for another thread takes that time on an idle machine too.
            return start.cpu < 0 || cpu < 0 || waits != start.waits
                    ? all
                    : Math.max(cpu - start.cpu, all / STRETCH_MAX);
        }
    }

    private Stopwatch() {}

    static LongSupplier start() {
        Reading start = read();
        return () -> read().since(start);
    }

    private static Reading read() {
        try {
            ThreadMXBean threads = ManagementFactory.getThreadMXBean();
            ThreadInfo info = threads.getThreadInfo(Thread.currentThread().threadId());
            return new Reading(
                    System.nanoTime(), threads.getCurrentThreadCpuTime(), info == null ? 0 : info.getWaitedCount());
        } catch (UnsupportedOperationException | SecurityException e) {
            return new Reading(System.nanoTime(), -1, 0);
        }
    }
}
