package io.muster.service.lock;

import java.util.List;

/**
 * The state of one lock, semaphore, election or singleton.
 *
 * @param name its name
 * @param permits the number of holders that it allows
 * @param holders the current holders, oldest first; never empty
 * @param waiters the number of requests in its queue
 */
public record LockStatus(String name, int permits, List<Holder> holders, int waiters) {
    /** Copies the holders. */
    public LockStatus {
        holders = List.copyOf(holders);
    }
}
