package io.muster.service.collection;

import java.time.Duration;
import java.util.concurrent.TimeoutException;

/**
 * A cyclic barrier that all nodes share. A party that times out or is interrupted withdraws, and the others keep
 * waiting. A party whose node dies or is cut off counts for up to 10 more seconds.
 */
public interface ClusterBarrier extends ReplicatedObject<ClusterBarrier> {
    /**
     * Waits until a number of different parties are waiting. If the barrier has opened before an interrupted call can
     * withdraw, the call returns normally with the interrupt status set.
     *
     * @param party 1 to 255 characters, such as the node's id; calls with the same name count as one party
     * @param parties 1 to 1,000; the same for all parties of a round
     * @param timeout the longest wait
     * @return a token that is the same for all parties of this round, and larger than that of every earlier round
     * @throws TimeoutException if the call has withdrawn after the wait, and was not counted in any round
     * @throws InterruptedException if the thread is interrupted
     * @throws io.muster.ServiceException with {@code CONFLICT} if others wait for another number of parties, and with
     *     {@code UNKNOWN} if the cluster did not confirm the withdrawal
     */
    long await(String party, int parties, Duration timeout) throws InterruptedException, TimeoutException;

    /** Returns the number of parties that are waiting. */
    int waiting();
}
