package io.muster.node.backup;

import io.muster.node.call.LoopRequest;
import io.muster.node.components.NodeComponents;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/**
 * Pauses writes in the groups that this node leads, on behalf of backups. Thread-safe.
 *
 * <p>Each pause ends by itself, so a backup whose node fails cannot block writes. A pause that is lost or ends early
 * only makes its backup try again.
 */
public final class WritePauses {
    static final Duration LONGEST = Duration.ofSeconds(2);

    private final NodeComponents parts;

    // The time at which each pause ends, by backup attempt id. Only the event loop uses it.
    private final Map<Long, Long> ends = new TreeMap<>();

    public WritePauses(NodeComponents parts) {
        this.parts = parts;
    }

    /**
     * Pauses writes for {@code length} in the groups that this node leads, on behalf of the backup attempt with the
     * given id. A length of zero ends that attempt's pause.
     */
    void set(long attempt, Duration length) {
        long end = parts.environment().nanoTime() + Math.min(length.toNanos(), LONGEST.toNanos());
        parts.loop().offer(new LoopRequest.Run(() -> apply(attempt, end)));
    }

    private void apply(long attempt, long end) {
        long now = parts.environment().nanoTime();
        ends.put(attempt, end);
        ends.values().removeIf(each -> each - now <= 0);
        long left = ends.values().stream()
                .mapToLong(each -> each - now)
                .max()
                // A time well in the past, because the event loop reads its clock only once per iteration.
                .orElse(-LONGEST.toNanos());
        parts.groups().values().forEach(group -> group.driver().pauseWritesUntil(now + left));
    }
}
