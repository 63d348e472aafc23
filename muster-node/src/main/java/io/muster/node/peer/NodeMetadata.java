package io.muster.node.peer;

import io.muster.wire.HandshakeInfo;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The durable identity of this node's data directory and of the peers that it has met.
 *
 * <p>Members use it to detect a node that returns without what it acknowledged: with a new directory or with an old
 * copy.
 *
 * @param data random number of the data directory
 * @param starts how often it was started, 0 if it keeps nothing
 * @param quarantined whether members have refused this node because its data are not what they were: it must not vote
 *     before it was taken in again
 * @param joins whether it came to a cluster that existed already, and so founds none
 * @param met the others by their keys
 * @param witness whether a witness has made this directory, so that there is no state in it
 * @param resident whether at a start all groups of the application knew these data: those that it has only since then
 *     begin with the same members
 * @param namedAt how new the configurations were by which it was taken in again last, 0 if it never was: after a
 *     restart its log may not tell that they were committed
 * @param lives numbers of the last processes that had this directory, that of the last start first
 */
public record NodeMetadata(
        long data,
        long starts,
        boolean quarantined,
        boolean joins,
        Map<Long, Met> met,
        boolean witness,
        boolean resident,
        long namedAt,
        List<Long> lives) {
    /** Most peers that are remembered: more than a cluster has members. */
    static final int MET_MAX = 240;

    /** Most starts whose processes are remembered: so often may an old copy start alone and still be found out. */
    static final int LIVES_MAX = 32;

    /**
     * A peer as it was met last.
     *
     * @param data number of its data directory
     * @param starts how often that was started
     * @param life number of its process
     */
    public record Met(long data, long starts, long life) {
        /**
         * Why data with the same number are older now than when they were met, or another copy of them; null if they
         * are not. An old copy that has started alone may have come to the same number of starts again, but not by the
         * same processes.
         *
         * @param now as they show themselves
         * @param earlier processes of their earlier starts, the last one first
         * @param metBy who had met them
         */
        @Nullable
        String contradiction(Met now, List<Long> earlier, String metBy) {
            if (life == now.life) {
                return null;
            }
            if (starts == Long.MAX_VALUE) {
                return "it lacks entries that it had acknowledged";
            }
            String met = "'" + metBy + "' has met another process at its start " + starts;
            if (now.starts <= starts) {
                return met + ", and this is start " + now.starts;
            }
            // older builds tell nothing of earlier starts
            long back = now.starts - starts - 1;
            return back >= earlier.size() || earlier.get((int) back) == life
                    ? null
                    : met + ", which this directory does not record";
        }
    }

    /** Copies the collections. */
    public NodeMetadata {
        met = Collections.unmodifiableMap(new TreeMap<>(met));
        lives = List.copyOf(lives);
    }

    /** Of a directory with a state, or without anything. */
    public NodeMetadata(long data, long starts, boolean quarantined, boolean joins, Map<Long, Met> met) {
        this(data, starts, quarantined, joins, met, false, false, 0, List.of());
    }

    public static NodeMetadata fresh(long data, boolean joins) {
        return new NodeMetadata(data, 0, false, joins, Map.of());
    }

    /** Another process has the directory now. */
    public NodeMetadata started(long life) {
        List<Long> next =
                Stream.concat(Stream.of(life), lives.stream()).limit(LIVES_MAX).toList();
        return new NodeMetadata(data, starts + 1, quarantined, joins, met, witness, resident, namedAt, next);
    }

    /** Other data from now on, of the present process; nobody has met them. */
    public NodeMetadata with(long newData) {
        return new NodeMetadata(
                newData,
                1,
                quarantined,
                joins,
                met,
                witness,
                false,
                0,
                lives.stream().limit(1).toList());
    }

    /** Number of the present process, 0 if there is none. */
    public long life() {
        return lives.isEmpty() ? 0 : lives.getFirst();
    }

    /** These data have gone back in time: they get another number, under which the others have yet to take them in. */
    public NodeMetadata renewed(long newData) {
        return with(newData).inQuarantine();
    }

    /**
     * Whether a configuration means these data by the id of this node. Founders know nothing of each other's data yet,
     * and a group that the application has only now begins with the members of the others; but whoever has come later
     * is meant by neither, unless the others had taken it in before.
     *
     * @param group that the configuration is of
     * @param named by which data the configuration knows the node, 0 if it does not say
     */
    public boolean isMeant(int group, long named) {
        return named == 0 ? !joins || (group >= 0 && resident) : named == data;
    }

    /** Whether it came to a cluster, and may know no more of it yet than what was long ago. */
    public boolean arrives() {
        return joins && !resident;
    }

    /** All groups of the application know these data. */
    public NodeMetadata settled() {
        return new NodeMetadata(data, starts, quarantined, joins, met, witness, true, namedAt, lives);
    }

    /**
     * Whether these data are lost ones or an old copy, although they say that this node has the only vote and know of
     * nobody who could object: somebody has come whom a newer configuration names.
     *
     * @param shown what it says
     * @param young whether this node has just been started
     */
    boolean isDisproved(HandshakeInfo shown, boolean young) {
        // other data could also be those of a cluster with the same names, which has a wrong address
        return quarantined || shown.yourData() == data || (young && starts == 1);
    }

    /** The data are lost: it does not vote, and founds nothing, until the others have given it what they have. */
    public NodeMetadata afterDataLoss() {
        return new NodeMetadata(data, starts, true, true, met, false, false, 0, lives);
    }

    /** Whoever has not the data that the others know does not belong to those who have founded the cluster either. */
    NodeMetadata inQuarantine() {
        return new NodeMetadata(data, starts, true, true, met, witness, false, namedAt, lives);
    }

    /** The others have taken it in again. */
    NodeMetadata readmitted(long configured) {
        return new NodeMetadata(data, starts, false, joins, met, witness, resident, configured, lives);
    }

    public NodeMetadata ofWitness(boolean is) {
        return new NodeMetadata(data, starts, quarantined, joins, met, is, resident, namedAt, lives);
    }

    public NodeMetadata meeting(long key, Met peer) {
        Map<Long, Met> next = new TreeMap<>(met);
        next.put(key, peer);
        return new NodeMetadata(data, starts, quarantined, joins, next, witness, resident, namedAt, lives);
    }

    NodeMetadata forgetting(long key) {
        Map<Long, Met> next = new TreeMap<>(met);
        next.remove(key);
        return new NodeMetadata(data, starts, quarantined, joins, next, witness, resident, namedAt, lives);
    }
}
