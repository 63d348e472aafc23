package io.muster.log;

import io.muster.raft.Entry;
import io.muster.raft.Restored;
import io.muster.raft.Write;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;

/**
 * The stable storage for the Raft logs and hard states of all groups of one node. It is confined to the log thread
 * unless a method says otherwise.
 *
 * <p>The node collects the replicas' pending writes into a write batch (a <i>unit</i>), calls {@link #write} and
 * {@link #force}, and only then reports the writes as persisted. The log ignores their sequence numbers; a write batch
 * is simply an ordered list.
 *
 * <p>A failed write or fsync is permanent. A retry after a failed fsync proves nothing, because the page cache may show
 * bytes that are not on disk. Afterwards every method except {@link #stats} and {@link #close} throws the same
 * {@link LogFailedException} until a restart rereads the disk.
 */
public interface LogStore extends AutoCloseable {
    /**
     * Returns the stored state of a group, including all writes so far. Before the first write, this is the recovered
     * state.
     *
     * @param group id of the group
     * @return newest hard state, the terms of all entries and the configurations among them; {@link Restored#empty()}
     *     for a group never written
     */
    Restored restored(int group);

    /** {@return a copy of the ids of all groups in the log} */
    SortedSet<Integer> groups();

    /**
     * Writes a batch for any number of groups, in list order. Nothing is durable until {@link #force} returns. After a
     * crash, any prefix of the records may remain, but never a record without those before it.
     *
     * @param writes what to write; an empty list does nothing
     * @throws IllegalArgumentException if an entry is larger than this log can hold; nothing was written
     * @throws io.muster.raft.InvariantViolation if a write would leave an index gap, lower the term, cast a second vote
     *     in a term, truncate compacted entries or those up to the saved commit index, or undo a compaction. The log is
     *     unusable afterwards
     * @throws LogFullException if another segment is needed and the disk is full. A prefix may have been written.
     *     Nothing else may be written until a retry with the same batch succeeds; the retry resumes after that prefix
     * @throws LogFailedException if storage failed, now or before
     */
    void write(List<Write> writes);

    /**
     * Removes a group: {@link #groups} omits it, and its entries no longer retain space. A later write recreates the
     * group, as when a shard replica moves back to this node.
     *
     * <p>A crash before the next {@link #force} may restore the group, which must then be removed again.
     *
     * @param group the group id; an unknown id has no effect
     * @throws LogFullException if there is no space for the change; nothing was removed, and the call can be retried
     * @throws LogFailedException if storage failed, now or before
     */
    void forget(int group);

    /**
     * Makes everything written so far durable with one fsync.
     *
     * @throws LogFailedException if storage failed, now or before
     */
    void force();

    /**
     * Reads entries, including those that are written but not yet durable.
     *
     * @param group id of the group
     * @param from first index
     * @param to last index, inclusive
     * @param maxBytes stop before the sum of {@link Entry#bytes()} exceeds this, but return at least one entry
     * @return consecutive entries from {@code from} on; empty if there is no entry at {@code from} or {@code from > to}
     * @throws LogFailedException if a checksum is wrong or storage failed, now or before
     */
    List<Entry> read(int group, long from, long to, long maxBytes);

    /**
     * Returns how many bytes of the shared log a group keeps from being deleted. They are counted from the oldest
     * segment with one of the group's entries to the end of the log. Other groups' writes increase the value, so even
     * an idle group may need a snapshot to free old segments.
     *
     * @param group id of the group
     * @return bytes, 0 if the log holds no entry of the group
     */
    long span(int group);

    /**
     * Reads like {@link #read}, for a caller that can do without the entries. By default it also fails like that
     * method.
     *
     * @param group id of the group
     * @param from the first index
     * @param to the last index
     * @param maxBytes the limit of the total size
     * @return the entries, or empty if they are unreadable and the log remains usable
     */
    default Optional<List<Entry>> tryRead(int group, long from, long to, long maxBytes) {
        return Optional.of(read(group, from, to, maxBytes));
    }

    /**
     * Writes and fsyncs an empty batch as proof that the preceding batch is durable. Without that proof, recovery
     * cannot tell corruption of the last batch from a torn write. Does nothing if the log already ends with such a
     * batch. The node calls this after about a second of idleness.
     *
     * @throws LogFullException if the disk is full; the call can be retried
     * @throws LogFailedException if storage failed, now or before
     */
    void mark();

    /**
     * Returns whether the log will soon need more disk space. If no more can be allocated, the node rejects commands
     * and keeps the log's remaining space for votes and membership changes. A cluster whose disks are all full can thus
     * still elect a leader and serve reads.
     *
     * @return true if more space is needed soon; false by default
     */
    default boolean low() {
        return false;
    }

    /**
     * Begins to erase everything written so far, which {@link #finishErasure} completes. No entry is removed.
     *
     * @return false if this log cannot erase, which is the default; {@code muster erase} then names it
     * @throws LogFullException if the disk is full; the call can be retried
     */
    default boolean beginErasure() {
        return false;
    }

    /**
     * Deletes what was written before {@link #beginErasure}, once all of it is compacted. The node repeats this call
     * until it returns true, so slow work can be left to {@link #prepare}.
     *
     * @return whether no file holds those bytes, even after a power loss
     */
    default boolean finishErasure() {
        return false;
    }

    /**
     * Performs background maintenance: prepares the next segment so that {@link #write} never waits for one, removes
     * unneeded segments, and verifies some of the data that startup skipped. It does nothing if there is no work, so it
     * can be called every second. It may be called from another thread, one call at a time. That thread may outlive the
     * owner, so the method does nothing once the log is closed.
     *
     * @throws LogDamagedException if durable data is damaged. The log remains usable, and the next start finds the same
     *     damage
     * @throws java.io.UncheckedIOException if a file cannot be created or deleted ({@link NoSpaceException} if the disk
     *     is full); nothing is lost, and the call can be retried
     * @throws LogFailedException if storage failed, now or before
     */
    void prepare();

    /**
     * Returns the log's activity counters, such as the number of bytes written since it was opened. The counters never
     * decrease. May be called from any thread.
     *
     * @return a consistent copy of the counters
     */
    LogStats stats();

    /**
     * Fsyncs and closes the log, and records the clean shutdown, so that the next start can keep appending to the same
     * segment file. If the log has failed, this only closes its files. Further calls have no effect.
     */
    @Override
    void close();
}
