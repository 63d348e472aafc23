package io.muster.heap;

import java.lang.System.Logger.Level;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.List;
import javax.management.JMException;
import javax.management.ObjectName;

/** The heap of this JVM. */
public final class JvmHeap implements HeapMeter {
    /** Kept because each look-up builds the list anew, and the event loop asks at every tick. */
    private final List<GarbageCollectorMXBean> collectors = ManagementFactory.getGarbageCollectorMXBeans();

    @Override
    public long max() {
        return Runtime.getRuntime().maxMemory();
    }

    @Override
    public long used() {
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }

    @Override
    public long collections() {
        return collectors.stream()
                .mapToLong(GarbageCollectorMXBean::getCollectionCount)
                .sum();
    }

    @Override
    public long retained() {
        long sum = 0;
        for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
            if (pool.getType() == MemoryType.HEAP) {
                // A pool without a threshold is a nursery, which fills with garbage between any two collections.
                MemoryUsage usage = pool.isUsageThresholdSupported() ? pool.getUsage() : pool.getCollectionUsage();
                sum += usage == null ? 0 : usage.getUsed();
            }
        }
        return sum;
    }

    @Override
    public void collect() {
        long before = collections();
        System.gc();
        if (collections() != before) {
            return;
        }
        // -XX:+DisableExplicitGC does not affect the diagnostic command.
        try {
            ManagementFactory.getPlatformMBeanServer()
                    .invoke(new ObjectName("com.sun.management:type=DiagnosticCommand"), "gcRun", null, null);
        } catch (JMException e) {
            System.getLogger("io.muster.node")
                    .log(
                            Level.WARNING,
                            "this JVM runs no garbage collection on request, so garbage counts as data and writes may"
                                    + " be refused early: enable explicit collections",
                            e);
        }
    }
}
