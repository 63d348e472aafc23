package io.muster.cdi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Counts the bytes that a leader allocates for a bean's write, the container and the caller included. It needs a
 * process of its own, because the tests run without the optimizing compiler, which removes some of the allocations.
 */
@Tag("deep")
final class WriteAllocationTest {
    private static final int BYTES_MAX = 2_250;
    private static final int CALLERS = 64;
    private static final int WRITES = 500;
    private static final Duration COMPILING_MAX = Duration.ofMinutes(3);

    @Replicated
    public static class Counter {
        private long count;

        @Write
        public long add(byte[] command) {
            return ++count;
        }
    }

    @Test
    void aBeanWriteStaysWithinItsBytes(@TempDir Path directory) throws Exception {
        Path output = directory.resolve("output");
        Process leader = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx256m",
                        "-XX:+UseSerialGC",
                        // In some starts, the compiler judges a call in Buffer's constructor as rare. It then removes
                        // no buffer for the rest of the process, whatever Muster's code does.
                        "-XX:CompileCommand=inline,java.nio.ByteBuffer::limit",
                        "-XX:CompileCommand=inline,java.nio.ByteBuffer::position",
                        "-cp",
                        System.getProperty("java.class.path"),
                        WriteAllocationTest.class.getName())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertTrue(leader.waitFor(2 * COMPILING_MAX.toSeconds(), TimeUnit.SECONDS), "the process has ended");
            assertEquals(0, leader.exitValue(), Files.readString(output));
        } finally {
            leader.destroyForcibly();
        }
    }

    /** Repeats rounds of writes until the compiler has brought one within the bound. */
    public static void main(String[] args) {
        long bytes = Long.MAX_VALUE;
        long deadline = System.nanoTime() + COMPILING_MAX.toNanos();
        try (Container container = Container.with(Map.of(), Counter.class)) {
            while (bytes > BYTES_MAX && deadline - System.nanoTime() > 0) {
                bytes = round(container.get(Counter.class));
                System.out.println(bytes + " bytes for each write");
            }
        }
        System.exit(bytes <= BYTES_MAX ? 0 : 1);
    }

    static long round(Counter counter) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        byte[] command = new byte[16];
        long before = threads.getTotalThreadAllocatedBytes();
        long first = counter.add(command);
        try (ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < CALLERS; i++) {
                callers.execute(() -> {
                    for (int write = 0; write < WRITES; write++) {
                        counter.add(command);
                    }
                });
            }
        }
        assertEquals(first + CALLERS * WRITES + 1, counter.add(command));
        return (threads.getTotalThreadAllocatedBytes() - before) / (CALLERS * WRITES);
    }
}
