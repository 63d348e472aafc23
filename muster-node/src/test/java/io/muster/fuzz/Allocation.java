package io.muster.fuzz;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;

/**
 * Checks that a decoder allocates in proportion to its input, whatever lengths the input announces. It measures only
 * the heap.
 */
public final class Allocation {
    /** Far more than any decoder needs per byte, and far less than the gigabytes that four bytes can announce. */
    private static final int PER_BYTE = 256;
    /** A generous allowance for class loading and exception messages. */
    private static final long CONSTANT = 8 << 20;

    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private Allocation() {}

    /**
     * Runs something on this thread and fails if it allocates out of proportion.
     *
     * @param inputBytes the size of the input
     * @param reading the decoder; it is repeated if it exceeds the bound, since the first run may load classes
     */
    public static void bounded(long inputBytes, Runnable reading) {
        long most = CONSTANT + PER_BYTE * inputBytes;
        if (allocated(reading) > most) {
            long again = allocated(reading);
            if (again > most) {
                throw new AssertionError(again + " bytes allocated for " + inputBytes + " bytes of input");
            }
        }
    }

    private static long allocated(Runnable reading) {
        long before = THREADS.getCurrentThreadAllocatedBytes();
        reading.run();
        return THREADS.getCurrentThreadAllocatedBytes() - before;
    }
}
