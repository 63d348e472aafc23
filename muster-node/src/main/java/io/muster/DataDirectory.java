package io.muster;

import io.muster.spi.NodeFactory;
import io.muster.spi.Storage;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Offline tools that verify, inspect and repair the data directory of a stopped node. They read it with the code that a
 * node uses at startup, so a directory that passes verification can be started.
 *
 * <p>Every call locks the directory and fails while a node holds the lock. Memory use is bounded for any amount of
 * data, apart from the log index, which a running node also holds.
 *
 * <p>If the application uses a custom {@link Storage}, pass it here too. A custom log and custom snapshots are checked
 * by opening them as a node does, which may modify their files.
 */
public interface DataDirectory {
    /**
     * Returns the tools for a data directory, without reading it.
     *
     * @param directory the node's {@code muster.data.dir}
     * @return a reusable instance, for one call at a time from any thread
     */
    static DataDirectory at(Path directory) {
        return at(directory, Storage.STANDARD);
    }

    /**
     * Returns the tools for a data directory with custom storage, without reading either.
     *
     * @param directory the node's {@code muster.data.dir}
     * @param storage the storage passed to {@link MusterNode.Builder#storage} or provided as a bean
     * @return a reusable instance, for one call at a time from any thread
     */
    static DataDirectory at(Path directory, Storage storage) {
        return NodeFactory.installed().data(directory, storage);
    }

    /**
     * Checks the directory for damage without modifying it. All data that the node still needs is read.
     *
     * @return the findings in file order; empty if there are no problems
     * @throws DeploymentRejectedException if a node is using the directory, the directory does not exist, or it was
     *     written by a custom log implementation that the caller did not supply
     */
    List<Finding> verify();

    /**
     * Lists the log records in the order in which they were written. Unreadable parts of a damaged log are skipped.
     *
     * @param each receives each record; an exception from it ends the call
     * @throws DeploymentRejectedException if a node is using the directory, or the directory does not exist
     * @throws StorageException if an I/O operation fails, or a newer version wrote the log
     */
    void dump(Consumer<? super Entry> each);

    /**
     * Lists the log records like {@link #dump}, each with its payload. The payloads of a custom log are empty.
     *
     * @param each receives each record and a read-only buffer that is valid during the call
     */
    void dumpPayloads(BiConsumer<? super Entry, ByteBuffer> each);

    /**
     * Prepares a node with damaged data to rejoin its cluster. Does nothing if there is no damage.
     *
     * <p>Repair never truncates or patches the log: a node with a shorter log than it has acknowledged could help elect
     * a leader that lacks committed entries. If anything is lost, all data is moved to a subdirectory instead. The node
     * then starts empty, does not vote, and resynchronizes from the leader as a learner.
     *
     * <p>Repair one node at a time and wait until it is ready; the leader needs a majority of the other members to let
     * it rejoin. This method cannot move the data of a custom storage; the exception then says what to do.
     *
     * @return a report of the repair
     * @throws DeploymentRejectedException if a node is using the directory, or the directory does not exist
     * @throws StorageException if repair is impossible; the message says why. Nothing is changed, unless an I/O
     *     operation failed midway; in that case the node still does not vote, and the call can be repeated
     */
    Repair repair();

    /**
     * Creates a <em>new cluster</em> from the data of this node, after a majority of the voters is permanently lost.
     * This node becomes the only voter of every group; other nodes join with empty data directories.
     *
     * <p><strong>This operation is unsafe</strong> and must be confirmed. Acknowledged writes that this node had not
     * received are lost, and their number cannot be determined. Unacknowledged entries that this node had received
     * become committed. If the other nodes return, they form a separate cluster. It never communicates with the new
     * one, but clients may reach both, so first make sure that those nodes stay down. If a majority may still return,
     * wait for it.
     *
     * <p>All data of this node is kept. The call fails if any of it is damaged. If the call is interrupted, the node
     * does not start until it is repeated. Afterwards the node permanently reports the origin of its cluster in its log
     * and in {@link ClusterStatus#warning()}.
     *
     * @param confirmation {@code "n1 goes on alone"}, with the id of the node that owns the directory
     * @return the initial state of the new cluster
     * @throws IllegalArgumentException if the confirmation is different; nothing is changed
     * @throws DeploymentRejectedException if a node is using the directory, or it contains no node data
     * @throws StorageException if data is damaged, in which case the message names the file and offset and nothing is
     *     changed; or if an I/O operation fails
     */
    NewCluster unsafeNewCluster(String confirmation);

    /**
     * Checks a backup and places it in this directory, which must be missing or hold no data of a node. At its first
     * start, the node bootstraps a <em>new cluster</em> from it.
     *
     * <p>Restore the same backup on all nodes, and start them in any order. Alternatively, restore it only on the node
     * with the lowest id in {@code muster.peers} and start that node first; the others join it with empty directories.
     *
     * @param in a backup from {@link Administration#backup}; read to its end and not closed
     * @return the description of the backup
     * @throws BackupException if the backup is damaged or truncated, the directory holds data, or an I/O operation
     *     fails; nothing is changed
     */
    Backup restore(InputStream in);

    /** The severity of a problem found in a data directory. */
    enum Meaning {
        /** A problem that the node corrects automatically at its next start. */
        HARMLESS("no action needed; the next start corrects it"),
        /** A file is damaged, but the node does not need it. */
        SPARE("the node keeps its data; repair moves the file away"),
        /** Durable data, which may have been acknowledged to other nodes, is damaged or missing. */
        LOST("the node must not run on the remaining data; repair moves all of it away, and the"
                + " node resynchronizes from its peers"),
        /** Repair cannot resolve this: a file belongs to another node or a newer version, or an I/O operation fails. */
        BLOCKED("repair cannot resolve this; follow the message");

        private final String advice;

        Meaning(String advice) {
            this.advice = advice;
        }

        /** {@return the recommended action, as text} */
        public String advice() {
            return advice;
        }
    }

    /**
     * A problem found in a data directory.
     *
     * @param meaning the severity
     * @param file the file name, relative to the data directory
     * @param offset the offset at which the problem begins; a batch of records is checked as a whole
     * @param what a description of the problem
     */
    record Finding(Meaning meaning, String file, long offset, String what) {
        /** Returns a one-line description. */
        @Override
        public String toString() {
            return meaning + " " + file + " at offset " + offset + ": " + what + " (" + meaning.advice() + ")";
        }
    }

    /**
     * A log record.
     *
     * @param file the file name, relative to the data directory; for a custom log, the class of the storage
     * @param offset the offset in the file, or 0 if unknown
     * @param group the group number; 1 is the default group
     * @param kind {@code COMMAND}, {@code CONFIG}, {@code NOOP} or {@code SESSION} for an entry; {@code HARDSTATE} for
     *     this node's term and vote, with the commit index as the index; {@code TRUNCATE_SUFFIX} for the removal of all
     *     entries from the index on; {@code COMPACT_PREFIX} when a snapshot covers all entries up to the index
     * @param term the term
     * @param index the index
     * @param bytes the payload size
     */
    record Entry(String file, long offset, int group, String kind, long term, long index, int bytes) {}

    /**
     * A cluster created from the data of one node.
     *
     * @param clusterId the id of the new cluster
     * @param formerId the id of the abandoned cluster
     * @param groups the data kept for each group
     */
    record NewCluster(String clusterId, String formerId, List<Kept> groups) {
        /** Creates a record with an unmodifiable copy of {@code groups}. */
        public NewCluster {
            groups = List.copyOf(groups);
        }

        /**
         * Returns the ids of the new and the abandoned cluster, and each group's last entry, after which acknowledged
         * writes may have been lost.
         */
        @Override
        public String toString() {
            return "cluster " + clusterId + " was created from the data of this node alone; cluster " + formerId
                    + " is abandoned. Writes that other nodes acknowledged after these entries are lost: " + groups;
        }
    }

    /**
     * The extent of the data kept for one group.
     *
     * @param group the group number; 1 is the default group
     * @param lastIndex the index of the last entry kept; all entries up to it now count as committed
     * @param lastTerm the term of that entry
     * @param commitIndex the highest index that this node knew to be committed; the true commit index may have been
     *     higher
     */
    record Kept(int group, long lastIndex, long lastTerm, long commitIndex) {
        /** Returns a one-line description. */
        @Override
        public String toString() {
            return "group " + group + " up to entry " + lastIndex + " of term " + lastTerm + " (known to be committed: "
                    + commitIndex + ")";
        }
    }

    /**
     * The report of a repair.
     *
     * @param findings the findings before the repair
     * @param rejoins whether the node must resynchronize from its peers
     * @param aside the directory that now holds the damaged files, or empty if nothing was moved. Delete it once the
     *     node is ready
     */
    record Repair(List<Finding> findings, boolean rejoins, Optional<Path> aside) {
        /** Creates an instance with an unmodifiable copy of {@code findings}. */
        public Repair {
            findings = List.copyOf(findings);
        }

        /** Returns a one-line description. */
        @Override
        public String toString() {
            String where =
                    aside.map(path -> ", the damaged files are in " + path).orElse("");
            return (rejoins
                            ? "start the node: it does not vote until it has resynchronized from its peers"
                            : "start the node: it has all of its data")
                    + where;
        }
    }
}
