package io.muster.testing.sim;

import java.util.List;
import java.util.logging.Filter;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Redirects the log output of simulated nodes to the trace, where it is ordered with all other events. It is printed
 * only with {@code -Dmuster.sim.log=true}, because a randomized run has thousands of elections. Real nodes in the same
 * process log as usual.
 */
final class SimLogging {
    private static final boolean PRINTS_ALL = Boolean.getBoolean("muster.sim.log");
    private static final ThreadLocal<@Nullable SimNode> CURRENT_NODE = new ThreadLocal<>();
    private static final ThreadLocal<Boolean> PRINT_NEXT = ThreadLocal.withInitial(() -> false);
    // The loggers whose output is redirected to the simulation trace. This list keeps them from being garbage
    // collected, which would discard the filters that redirect the output.
    private static final List<Logger> LOGGERS = List.of(
            Logger.getLogger("io.muster.node"),
            Logger.getLogger("io.muster.log"),
            Logger.getLogger("io.muster.duty"),
            Logger.getLogger("io.muster.apply"),
            Logger.getLogger("io.muster.transport"));

    static {
        for (Logger logger : LOGGERS) {
            // Keep any filter that a copy of the simulator in another class loader has installed.
            Filter before = logger.getFilter();
            logger.setFilter(line -> elsewhere(line) && (before == null || before.isLoggable(line)));
        }
    }

    private SimLogging() {}

    private static boolean elsewhere(LogRecord line) {
        SimNode speaker = CURRENT_NODE.get();
        if (speaker != null) {
            speaker.note(line.getLevel() + " " + line.getMessage());
            if (PRINTS_ALL) {
                System.out.println(speaker.nowMillis() + " ms " + speaker.name() + ": " + line.getMessage());
            }
        }
        boolean printed = speaker == null || PRINT_NEXT.get();
        PRINT_NEXT.set(false);
        return printed;
    }

    /** Prints this thread's next log message through the ordinary logger, in addition to the simulation trace. */
    static void printNext() {
        PRINT_NEXT.set(true);
    }

    /** Attributes this thread's log output to a simulated node, or to none if null. */
    static void logAs(@Nullable SimNode node) {
        CURRENT_NODE.set(node);
    }
}
