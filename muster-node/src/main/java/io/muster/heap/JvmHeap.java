package io.muster.heap;

import java.lang.System.Logger.Level;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.List;
import java.util.stream.Stream;
import javax.management.JMException;
import javax.management.ObjectName;

/** The heap of this JVM. */
public final class JvmHeap implements HeapMeter {
    /** Kept because each look-up builds the list anew, and the event loop asks at every tick. */
    private final List<GarbageCollectorMXBean> collectors = ManagementFactory.getGarbageCollectorMXBeans();

    private final long tenured = oldPools()
            .mapToLong(pool -> pool.getUsage().getMax())
            .filter(max -> max > 0)
            .max()
            .orElseGet(Runtime.getRuntime()::maxMemory);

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
    public long tenured() {
        return tenured;
    }

    @Override
    public long collect() {
        if (uses("ZGC")) {
            // A count of its objects can stop the threads for a minute. An explicit cycle moves all of them to the old
            // generation, and leaves little garbage there. Only a refusal needs the exact figure.
            System.gc();
            long bound = oldPools()
                    .filter(pool -> pool.getName().contains("Old"))
                    .map(MemoryPoolMXBean::getCollectionUsage)
                    .mapToLong(MemoryUsage::getUsed)
                    .sum();
            if (bound < max() / 100 * HeapUsage.FULL) {
                return bound;
            }
        }
        boolean counts = uses("ZGC") || uses("Shenandoah");
        List<String> options = ManagementFactory.getRuntimeMXBean().getInputArguments();
        if (!counts
                && !options.contains("-XX:+ExplicitGCInvokesConcurrent")
                && !options.contains("-XX:+DisableExplicitGC")) {
            System.gc();
            return retained();
        }
        try {
            // The other collectors run a full collection for it, whatever the options say.
            String histogram = (String) ManagementFactory.getPlatformMBeanServer()
                    .invoke(
                            new ObjectName("com.sun.management:type=DiagnosticCommand"),
                            "gcClassHistogram",
                            new Object[] {new String[0]},
                            new String[] {String[].class.getName()});
            // Its last line has the totals of objects and bytes.
            String table = histogram.strip();
            return counts ? Long.parseLong(table.substring(table.lastIndexOf(' ') + 1)) : retained();
        } catch (JMException e) {
            System.getLogger("io.muster.node")
                    .log(
                            Level.WARNING,
                            "this JVM cannot count its objects, so garbage counts as data and writes may be refused"
                                    + " early: add the module jdk.management",
                            e);
            System.gc();
            return retained();
        }
    }

    private boolean uses(String collector) {
        return collectors.stream().anyMatch(each -> each.getName().startsWith(collector));
    }

    /** Returns the pools that are no nursery. ZGC counts its young generation among them. */
    private static Stream<MemoryPoolMXBean> oldPools() {
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getType() == MemoryType.HEAP && pool.isUsageThresholdSupported());
    }
}
