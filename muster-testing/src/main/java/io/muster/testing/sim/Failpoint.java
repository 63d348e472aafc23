package io.muster.testing.sim;

import io.muster.raft.Message;
import io.muster.wire.Call;
import io.muster.wire.DirectCall;
import java.nio.ByteBuffer;

/**
 * The points at which a simulated node can be crashed: before every disk operation, outgoing frame and response to a
 * caller, and on both sides of every hand-off between its threads. Each point counts how often it was hit and how often
 * a node crashed there.
 */
public enum Failpoint {
    /**
     * The crash point before the file {@code node.id}, which records the owner of the data directory, is created under
     * a temporary name.
     */
    CREATE_IDENTITY,
    /** The crash point before the file {@code node.id}, which records the owner of the data directory, is written. */
    WRITE_IDENTITY,
    /** The crash point before the file {@code node.id}, which records the owner of the data directory, is fsynced. */
    FORCE_IDENTITY,
    /**
     * The crash point before the file {@code node.id}, which records the owner of the data directory, is renamed from
     * its temporary to its final name.
     */
    RENAME_IDENTITY,
    /** The crash point before the file {@code node.id}, which records the owner of the data directory, is read. */
    READ_IDENTITY,
    /** The crash point before the node's metadata file is created under a temporary name. */
    CREATE_DIARY,
    /** The crash point before a page of the node's metadata file is written. */
    WRITE_DIARY,
    /** The crash point before the node's metadata file is fsynced. */
    FORCE_DIARY,
    /** The crash point before the node's metadata file is renamed to its final name. */
    RENAME_DIARY,
    /** The crash point before the node's metadata file is read. */
    READ_DIARY,
    /** The crash point before a log segment is created under a temporary name. */
    CREATE_SEGMENT,
    /** The crash point before the header of a new log segment file is written. */
    WRITE_HEADER,
    /** The crash point before a new log segment file is fsynced under its temporary name. */
    FORCE_SEGMENT,
    /** The crash point before a new log segment file is renamed from its temporary to its final name. */
    RENAME_SEGMENT,
    /** The crash point before a log segment file is read, during recovery or for a lagging follower. */
    READ_SEGMENT,
    /** The crash point before a batch of records is appended to the log. */
    WRITE_BATCH,
    /** The crash point before a batch of records that was appended to the log is fsynced. */
    FORCE_BATCH,
    /** The crash point before the footer that ends a log segment file is written. */
    WRITE_FOOTER,
    /** The crash point before a file is deleted because it is unfinished, obsolete or discarded by recovery. */
    DELETE_FILE,
    /** The crash point before the log records that a Raft group's oldest entries are discarded. */
    COMPACT_LOG,
    /** The crash point before an obsolete log segment file is renamed for reuse as a new segment. */
    RECYCLE_SEGMENT,
    /** The crash point before an obsolete log segment file is overwritten with zeros for reuse. */
    CLEAR_SEGMENT,
    /** The crash point before the log directory is fsynced. */
    FORCE_LOG_DIRECTORY,
    /** The crash point before the data directory is fsynced. */
    FORCE_DATA_DIRECTORY,
    /** The crash point before entries are sent to a follower. */
    SEND_APPEND,
    /** The crash point before a follower sends its reply to an AppendEntries request. */
    SEND_APPEND_REPLY,
    /** The crash point before a pre-vote request is sent. */
    SEND_PRE_VOTE,
    /** The crash point before a pre-vote reply is sent. */
    SEND_PRE_VOTE_REPLY,
    /** The crash point before a vote request is sent. */
    SEND_VOTE,
    /** The crash point before a vote reply is sent. */
    SEND_VOTE_REPLY,
    /** The crash point before a heartbeat is sent. */
    SEND_HEARTBEAT,
    /** The crash point before a heartbeat reply is sent. */
    SEND_HEARTBEAT_REPLY,
    /** The crash point before a leader tells a lagging follower to download a snapshot. */
    SEND_SNAPSHOT_OFFER,
    /** The crash point before a leader tells its successor to campaign. */
    SEND_TIMEOUT_NOW,
    /** The crash point before a follower asks the leader for a read index. */
    SEND_READ_INDEX,
    /** The crash point before the leader replies with a read index. */
    SEND_READ_INDEX_REPLY,
    /** The crash point before a write is forwarded to the leader. */
    SEND_PROPOSE,
    /** The crash point before the leader answers a forwarded write. */
    SEND_REPLY,
    /** The crash point before the result of a read or write is returned to the client. */
    ANSWER_CALLER,
    /** The crash point just after work is queued for the node's event loop. */
    HAND_TO_LOOP,
    /** The crash point at the start of each iteration of the node's event loop. */
    TURN_OF_LOOP,
    /** The crash point just after work is queued for the thread that writes the log. */
    HAND_TO_LOG,
    /** The crash point at the start of each loop iteration of the thread that writes the log. */
    TURN_OF_LOG,
    /** The crash point just after committed entries are queued for the thread that applies them. */
    HAND_TO_APPLIER,
    /** The crash point at the start of each loop iteration of the thread that applies committed entries. */
    TURN_OF_APPLIER,
    /** The crash point before the state machine applies a command. */
    APPLY_COMMAND,
    /** The crash point just after work is queued for the thread that transfers snapshots. */
    HAND_TO_COURIER,
    /** The crash point at the start of each loop iteration of the thread that transfers snapshots. */
    TURN_OF_COURIER,
    /** The crash point just after the log maintenance thread is told that the log has started a new segment. */
    HAND_TO_HOUSEKEEPER,
    /** The crash point at the start of each loop iteration of the log maintenance thread. */
    TURN_OF_HOUSEKEEPER,
    /** The crash point before a local or downloaded snapshot is created under a temporary name. */
    CREATE_SNAPSHOT,
    /** The crash point before a chunk of a snapshot of this node's state is written. */
    WRITE_SNAPSHOT,
    /** The crash point before a snapshot that this node took of its own state is fsynced. */
    FORCE_SNAPSHOT,
    /** The crash point before a snapshot that this node took of its own state is renamed to its final name. */
    RENAME_SNAPSHOT,
    /** The crash point before a chunk of a snapshot downloaded from another node is written to disk. */
    WRITE_INSTALL,
    /** The crash point before a downloaded snapshot is fsynced. */
    FORCE_INSTALL,
    /** The crash point before a downloaded snapshot is renamed to its final name. */
    RENAME_INSTALL,
    /** The crash point before the snapshot directory is fsynced. */
    FORCE_SNAPSHOT_DIRECTORY,
    /**
     * The crash point before a snapshot is read to restore the state, to serve another node or to resume a download.
     */
    READ_SNAPSHOT,
    /** The crash point before a superseded or abandoned snapshot is deleted. */
    DELETE_SNAPSHOT,
    /** The crash point before a node asks another node for a chunk of a snapshot. */
    SEND_SNAPSHOT_ASK,
    /**
     * The crash point before a node answers a request for a snapshot chunk, either with the chunk or by reporting that
     * the snapshot no longer exists.
     */
    SEND_SNAPSHOT_PIECE,
    /** The crash point before a follower reports which snapshot other nodes can download from it. */
    SEND_SNAPSHOT_HELD;

    private static final int FOOTER = 0x4D534654;

    private final String label = name().toLowerCase(java.util.Locale.ROOT).replace('_', ' ');
    private final String hits = "failpoint hit: " + label;
    private final String crashes = "failpoint crashed: " + label;

    /** Returns the name of this constant as reports show it: in lower case, with spaces for underscores. */
    public String label() {
        return label;
    }

    /** Returns the name under which the simulation's statistics count how often nodes reach this failpoint. */
    public String hits() {
        return hits;
    }

    /** Returns the name under which the simulation's statistics count the crashes injected at this failpoint. */
    public String crashes() {
        return crashes;
    }

    static Failpoint sending(Message message) {
        return switch (message) {
            case Message.Append _ -> SEND_APPEND;
            case Message.AppendReply _ -> SEND_APPEND_REPLY;
            case Message.Vote vote -> vote.pre() ? SEND_PRE_VOTE : SEND_VOTE;
            case Message.VoteReply reply -> reply.pre() ? SEND_PRE_VOTE_REPLY : SEND_VOTE_REPLY;
            case Message.Heartbeat _ -> SEND_HEARTBEAT;
            case Message.HeartbeatReply _ -> SEND_HEARTBEAT_REPLY;
            case Message.SnapshotOffer _ -> SEND_SNAPSHOT_OFFER;
            case Message.TimeoutNow _ -> SEND_TIMEOUT_NOW;
            case Message.ReadIndex _ -> SEND_READ_INDEX;
            case Message.ReadIndexReply _ -> SEND_READ_INDEX_REPLY;
        };
    }

    static Failpoint sending(Call call) {
        return switch (call) {
            case Call.Propose _ -> SEND_PROPOSE;
            case Call.Reply _ -> SEND_REPLY;
            case Call.SnapshotAsk _ -> SEND_SNAPSHOT_ASK;
            case Call.SnapshotPiece _ -> SEND_SNAPSHOT_PIECE;
            case Call.SnapshotHeld _ -> SEND_SNAPSHOT_HELD;
            case DirectCall _ -> throw new IllegalArgumentException("a direct call has no failpoint");
        };
    }

    /** Returns whether the file is one that describes the node itself: {@code node.id} or {@code node.diary}. */
    private static boolean ofNode(String file) {
        return file.startsWith("node.");
    }

    private static Failpoint either(String file, Failpoint identity, Failpoint metadata) {
        return file.startsWith("node.diary") ? metadata : identity;
    }

    private static boolean snapshot(String file) {
        return file.startsWith("snap/");
    }

    /** Returns whether the file holds a snapshot that is still being downloaded from another node. */
    private static boolean isSnapshotDownload(String file) {
        return file.endsWith(".part");
    }

    private static boolean unfinished(String file) {
        return file.endsWith(".tmp");
    }

    static Failpoint creating(String file) {
        if (ofNode(file)) {
            return either(file, CREATE_IDENTITY, CREATE_DIARY);
        }
        return snapshot(file) ? CREATE_SNAPSHOT : CREATE_SEGMENT;
    }

    static Failpoint renaming(String from, String to) {
        if (snapshot(to)) {
            return isSnapshotDownload(from) ? RENAME_INSTALL : RENAME_SNAPSHOT;
        }
        if (ofNode(to)) {
            return either(to, RENAME_IDENTITY, RENAME_DIARY);
        }
        return unfinished(to) ? RECYCLE_SEGMENT : RENAME_SEGMENT;
    }

    static Failpoint deleting(String file) {
        return snapshot(file) ? DELETE_SNAPSHOT : DELETE_FILE;
    }

    static Failpoint reading(String file) {
        if (ofNode(file)) {
            return either(file, READ_IDENTITY, READ_DIARY);
        }
        return snapshot(file) ? READ_SNAPSHOT : READ_SEGMENT;
    }

    static Failpoint writing(String file) {
        if (snapshot(file)) {
            return isSnapshotDownload(file) ? WRITE_INSTALL : WRITE_SNAPSHOT;
        }
        if (ofNode(file)) {
            return either(file, WRITE_IDENTITY, WRITE_DIARY);
        }
        return unfinished(file) ? WRITE_HEADER : WRITE_BATCH;
    }

    /** Returns whether the bytes about to be written are the footer that ends a log segment file. */
    static boolean isFooter(ByteBuffer bytes) {
        return bytes.remaining() >= Integer.BYTES && bytes.getInt(bytes.position()) == FOOTER;
    }

    /** Returns the crash injection point that a node passes before it writes to the given existing file. */
    static Failpoint overwriting(String file) {
        return !ofNode(file) && !snapshot(file) && unfinished(file) ? CLEAR_SEGMENT : writing(file);
    }

    static Failpoint forcing(String file) {
        if (snapshot(file)) {
            return isSnapshotDownload(file) ? FORCE_INSTALL : FORCE_SNAPSHOT;
        }
        if (ofNode(file)) {
            return either(file, FORCE_IDENTITY, FORCE_DIARY);
        }
        return unfinished(file) ? FORCE_SEGMENT : FORCE_BATCH;
    }

    static Failpoint forcingDirectory(String directory) {
        return switch (directory) {
            case "" -> FORCE_DATA_DIRECTORY;
            case "snap" -> FORCE_SNAPSHOT_DIRECTORY;
            default -> FORCE_LOG_DIRECTORY;
        };
    }

    static Failpoint handingTo(String duty) {
        return switch (duty) {
            case "muster-loop" -> HAND_TO_LOOP;
            case "muster-log" -> HAND_TO_LOG;
            case "muster-apply" -> HAND_TO_APPLIER;
            case "muster-snapshot" -> HAND_TO_COURIER;
            default -> HAND_TO_HOUSEKEEPER;
        };
    }

    static Failpoint turnOf(String duty) {
        return switch (duty) {
            case "muster-loop" -> TURN_OF_LOOP;
            case "muster-log" -> TURN_OF_LOG;
            case "muster-apply" -> TURN_OF_APPLIER;
            case "muster-snapshot" -> TURN_OF_COURIER;
            default -> TURN_OF_HOUSEKEEPER;
        };
    }
}
