package io.muster.status;

import io.muster.ClusterStatus;
import io.muster.MusterConfig;
import io.muster.codes.NodeCodes;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The rules of the liveness and the startup probe. The rule of readiness is {@link ClusterStatus#reason}. */
public final class ProbeRules {

    private ProbeRules() {}

    /** Returns why a node should be restarted, or null. */
    public static @Nullable String notLive(ClusterStatus status, MusterConfig config) {
        if (status.failure() != null) {
            // After a full disk, the node has ended its threads on purpose. A restart would fail until there is space.
            return status.failure().startsWith(NodeCodes.DISK_FULL) ? null : status.failure();
        }
        return stuckThread(status, config);
    }

    /** Returns whether a node in this phase has replayed its log. */
    public static boolean recovered(ClusterStatus.Phase phase) {
        return switch (phase) {
            case STARTING, RECOVERING, HALTED -> false;
            case RUNNING, STOPPING, STOPPED -> true;
        };
    }

    /** Returns why a node has not replayed its log, such as a peer that it waits for, or null. */
    public static @Nullable String notStarted(ClusterStatus status) {
        return recovered(status.phase())
                ? null
                : Objects.requireNonNullElse(status.reason(), "the phase is " + status.phase());
    }

    /** Returns the message for a thread without progress for {@code muster.health.stuck-after}, or null. */
    public static @Nullable String stuckThread(ClusterStatus status, MusterConfig config) {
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
        return NodeCodes.THREAD_STUCK + " the " + thread + " has made no progress for " + age + " ms";
    }
}
