package io.muster.service.sharding;

import io.muster.Administration;
import io.muster.Backup;
import io.muster.MusterException;
import io.muster.ServiceException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;

/** Shows and steers the shards. This interface is thread-safe. */
public interface Sharding {
    /** {@return all shards as this node sees them, without contacting another node} */
    List<ShardStatus> status();

    /** {@return which nodes hold which shards; this asks every member, and waits a second for those that are silent} */
    PlacementStatus placement();

    /**
     * Makes a member give its shards to other nodes, or take shards again, until it restarts. This method does not wait
     * for the moves; {@link #placement} shows them.
     *
     * @param node the id of a running member
     * @param draining true to drain it
     * @throws ServiceException if placement is off or there is no such member
     * @throws MusterException if the member does not answer
     */
    void setDraining(String node, boolean draining);

    /** {@return the weight of this node, which is {@code muster.shard.weight} at first} */
    int weight();

    /**
     * Changes the weight of this node until it restarts. Each node leads shards in proportion to its weight.
     *
     * @param weight 0 to 1,000; 0 drains the node
     * @throws IllegalArgumentException if the weight is out of range
     */
    void setWeight(int weight);

    /**
     * Writes a backup of all groups, as {@link Administration#backup(OutputStream, Duration)} does.
     *
     * @param out receives the backup, and is not closed
     * @param timeout how long the snapshots may take
     * @return the description of the backup
     * @throws MusterException if the backup fails
     */
    Backup backup(OutputStream out, Duration timeout);
}
