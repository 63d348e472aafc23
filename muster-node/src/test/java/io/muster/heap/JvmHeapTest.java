package io.muster.heap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Measures a heap in another JVM, in which every tenth old object has become garbage. */
@Tag("slow")
class JvmHeapTest {
    private static final int MIB = 1 << 20;
    private static final int ROWS = 120 * 1024;

    /** Prints the live MiB, the percentage of the heap from which the services evict, and the rows that it holds. */
    public static void main(String[] args) {
        JvmHeap heap = new JvmHeap();
        // An array of this length takes 1 KiB.
        byte[][] rows = new byte[ROWS][1008];
        heap.collect();
        Random random = new Random(1);
        for (int row = 0; row < ROWS; row += 10) {
            rows[row + random.nextInt(10)] = null;
        }
        long live = heap.collect();
        long mark = new HeapUsage(heap.max(), 0, 0, 0, heap.tenured()).evictionMark();
        System.out.println(live / MIB + " " + Math.round(100.0 * mark / heap.max()) + " " + rows.length);
    }

    @ParameterizedTest
    @CsvSource({
        "-XX:+UseSerialGC, 59",
        "-XX:+UseParallelGC, 59",
        "-XX:+UseG1GC, 70",
        "-XX:+UseG1GC -XX:+ExplicitGCInvokesConcurrent, 70",
        "-XX:+UseG1GC -XX:+DisableExplicitGC, 70",
        // ZGC counts only if its garbage would make the heap seem full.
        "-XX:+UseZGC -Xmx148m, 70",
        "-XX:+UseShenandoahGC, 70"
    })
    void garbageDoesNotCountAndEvictionPrecedesAFullOldGeneration(String options, int mark, @TempDir Path directory)
            throws Exception {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:TieredStopAtLevel=1"));
        command.addAll(List.of(options.split(" ", -1)));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), JvmHeapTest.class.getName()));
        Path output = directory.resolve("output");
        Process jvm = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertTrue(jvm.waitFor(2, TimeUnit.MINUTES));
        } finally {
            jvm.destroyForcibly();
        }
        String printed = Files.readString(output);
        assumeFalse(printed.contains("not supported"), "this JDK lacks the collector");
        String[] figures = printed.strip().lines().toList().getLast().split(" ", -1);
        // 108 MiB are live. The runtime adds some, and a compaction leaves some gaps.
        assertEquals(113, Integer.parseInt(figures[0]), 5, printed);
        assertEquals(mark, Integer.parseInt(figures[1]), 1, printed);
    }
}
