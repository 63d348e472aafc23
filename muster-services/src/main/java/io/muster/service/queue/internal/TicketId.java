package io.muster.service.queue.internal;

/**
 * The identity of a ticket in the cluster.
 *
 * @param shard the number of the shard that has the work
 * @param serial the run of the work in that shard
 * @param step the step of that run
 * @param number unique in that shard, also after a recovery
 */
public record TicketId(int shard, long serial, int step, long number) implements Comparable<TicketId> {
    @Override
    public int compareTo(TicketId other) {
        return shard != other.shard ? Integer.compare(shard, other.shard) : Long.compare(number, other.number);
    }
}
