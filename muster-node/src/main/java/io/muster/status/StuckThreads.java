package io.muster.status;

import io.muster.ClusterStatus;
import io.muster.MusterConfig;
import org.jspecify.annotations.Nullable;

/** Finds a thread of a node that has made no progress for {@code muster.health.stuck-after}. */
public final class StuckThreads {
    private StuckThreads() {}

    /** Returns the message for the first such thread, or null. */
    public static @Nullable String in(ClusterStatus status, MusterConfig config) {
        long limit = config.health().stuckAfter().toMillis();
        if (status.loopAgeMillis() > limit) {
            return stuck("loop", status.loopAgeMillis());
        }
        if (status.logAgeMillis() > limit) {
            return stuck("log", status.logAgeMillis());
        }
        return status.applierAgeMillis() > limit ? stuck("applier", status.applierAgeMillis()) : null;
    }

    private static String stuck(String thread, long age) {
        return "MUSTER-9003 the " + thread + " has made no progress for " + age + " ms";
    }
}
