package io.muster.service.lock;

import io.muster.codec.type.Added;
import io.muster.service.internal.Levels;
import java.util.List;

/**
 * The state of one lock, semaphore, election or singleton.
 *
 * @param name its name
 * @param permits the number of holders that it allows
 * @param holders the current holders, oldest first; never empty
 * @param waiters the number of requests in its queue
 * @param shared whether the holders are the readers of a read-write lock, whose number {@code permits} does not limit
 */
public record LockStatus(
        String name,
        int permits,
        List<Holder> holders,
        int waiters,
        @Added(level = Levels.LOCK_MODES) boolean shared) {
    /** Copies the holders. */
    public LockStatus {
        holders = List.copyOf(holders);
    }
}
