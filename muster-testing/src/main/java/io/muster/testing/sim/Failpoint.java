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
    /** The file {@code node.id}, which records the owner of the data directory, is created under a temporary name. */
    CREATE_IDENTITY,
    /** The file {@code node.id}, which records the owner of the data directory, is written. */
    WRITE_IDENTITY,
    /** The file {@code node.id}, which records the owner of the data directory, is fsynced. */
    FORCE_IDENTITY,
    /**
     * The file {@code node.id}, which records the owner of the data directory, is renamed from its temporary to its
     * final name.
     */
    RENAME_IDENTITY,
    /** The file {@code node.id}, which records the owner of the data directory, is read. */
    READ_IDENTITY,
    /** The node's metadata file is created under a temporary name. */
    CREATE_DIARY,
    /** A page of the node's metadata file is written. */
    WRITE_DIARY,
    /** The node's metadata file is fsynced. */
    FORCE_DIARY,
    /** The node's metadata file is renamed to its final name. */
    RENAME_DIARY,
    /** The node's metadata file is read. */
    READ_DIARY,
    /** A log segment is created under a temporary name. */
    CREATE_SEGMENT,
    /** The header of a new segment is written. */
    WRITE_HEADER,
    /** A new log segment file is fsynced before it is renamed to its final name. */
    FORCE_SEGMENT,
    /** A segment is renamed to its final name. */
    RENAME_SEGMENT,
    /** A segment is read: by recovery, or for a follower that is behind. */
    READ_SEGMENT,
    /** A batch of records is written. */
    WRITE_BATCH,
    /** A batch of records is fsynced. */
    FORCE_BATCH,
    /** The footer of a finished segment is written. */
    WRITE_FOOTER,
    /** A file is deleted because it is unfinished, obsolete or discarded by recovery. */
    DELETE_FILE,
    /** A compaction record is written. */
    COMPACT_LOG,
    /** An obsolete segment is renamed for reuse. */
    RECYCLE_SEGMENT,
    /** A recycled segment is overwritten with zeros. */
    CLEAR_SEGMENT,
    /** The log directory is fsynced. */
    FORCE_LOG_DIRECTORY,
    /** The data directory is fsynced. */
    FORCE_DATA_DIRECTORY,
    /** Entries are sent to a follower. */
    SEND_APPEND,
    /** An append is acknowledged or rejected. */
    SEND_APPEND_REPLY,
    /** A pre-vote request is sent. */
    SEND_PRE_VOTE,
    /** A pre-vote reply is sent. */
    SEND_PRE_VOTE_REPLY,
    /** A vote request is sent. */
    SEND_VOTE,
    /** A vote reply is sent. */
    SEND_VOTE_REPLY,
    /** A heartbeat is sent. */
    SEND_HEARTBEAT,
    /** A heartbeat reply is sent. */
    SEND_HEARTBEAT_REPLY,
    /** A leader offers a snapshot. */
    SEND_SNAPSHOT_OFFER,
    /** A leader tells its successor to campaign. */
    SEND_TIMEOUT_NOW,
    /** A follower asks the leader for a read index. */
    SEND_READ_INDEX,
    /** The leader replies with a read index. */
    SEND_READ_INDEX_REPLY,
    /** A write is forwarded to the leader. */
    SEND_PROPOSE,
    /** The leader answers a forwarded write. */
    SEND_REPLY,
    /** The result of a read or write is about to be returned to the client. */
    ANSWER_CALLER,
    /** Work was queued for the event loop. */
    HAND_TO_LOOP,
    /** The event loop starts an iteration. */
    TURN_OF_LOOP,
    /** Work was queued for the log thread. */
    HAND_TO_LOG,
    /** The log thread starts an iteration. */
    TURN_OF_LOG,
    /** Committed entries were queued for the applier. */
    HAND_TO_APPLIER,
    /** The applier starts an iteration. */
    TURN_OF_APPLIER,
    /** The state machine is about to apply a command. */
    APPLY_COMMAND,
    /** Work was queued for the snapshot transfer thread. */
    HAND_TO_COURIER,
    /** The snapshot transfer thread starts an iteration. */
    TURN_OF_COURIER,
    /** The background thread was notified that the log has started a new segment. */
    HAND_TO_HOUSEKEEPER,
    /** The background thread starts an iteration. */
    TURN_OF_HOUSEKEEPER,
    /** A local or downloaded snapshot is created under a temporary name. */
    CREATE_SNAPSHOT,
    /** A chunk of a snapshot of this node's state is written. */
    WRITE_SNAPSHOT,
    /** A local snapshot is fsynced. */
    FORCE_SNAPSHOT,
    /** A local snapshot is renamed to its final name. */
    RENAME_SNAPSHOT,
    /** A chunk of a snapshot that another node sends is written. */
    WRITE_INSTALL,
    /** A downloaded snapshot is fsynced. */
    FORCE_INSTALL,
    /** A downloaded snapshot is renamed to its final name. */
    RENAME_INSTALL,
    /** The snapshot directory is fsynced. */
    FORCE_SNAPSHOT_DIRECTORY,
    /** A snapshot is read to restore the state, to serve another node or to resume a download. */
    READ_SNAPSHOT,
    /** A superseded or abandoned snapshot is deleted. */
    DELETE_SNAPSHOT,
    /** A snapshot chunk is requested. */
    SEND_SNAPSHOT_ASK,
    /** A snapshot chunk is sent, or a reply that the snapshot no longer exists. */
    SEND_SNAPSHOT_PIECE,
    /** A follower announces which snapshot it can serve. */
    SEND_SNAPSHOT_HELD;

    private static final int FOOTER = 0x4D534654;

    private final String label = name().toLowerCase(java.util.Locale.ROOT).replace('_', ' ');
    private final String hits = "failpoint hit: " + label;
    private final String crashes = "failpoint crashed: " + label;

    /** Returns the display name, such as {@code force batch}. */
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
            case Message.Append append -> SEND_APPEND;
            case Message.AppendReply reply -> SEND_APPEND_REPLY;
            case Message.Vote vote -> vote.pre() ? SEND_PRE_VOTE : SEND_VOTE;
            case Message.VoteReply reply -> reply.pre() ? SEND_PRE_VOTE_REPLY : SEND_VOTE_REPLY;
            case Message.Heartbeat heartbeat -> SEND_HEARTBEAT;
            case Message.HeartbeatReply reply -> SEND_HEARTBEAT_REPLY;
            case Message.SnapshotOffer offer -> SEND_SNAPSHOT_OFFER;
            case Message.TimeoutNow now -> SEND_TIMEOUT_NOW;
            case Message.ReadIndex read -> SEND_READ_INDEX;
            case Message.ReadIndexReply reply -> SEND_READ_INDEX_REPLY;
        };
    }

    static Failpoint sending(Call call) {
        return switch (call) {
            case Call.Propose propose -> SEND_PROPOSE;
            case Call.Reply reply -> SEND_REPLY;
            case Call.SnapshotAsk ask -> SEND_SNAPSHOT_ASK;
            case Call.SnapshotPiece piece -> SEND_SNAPSHOT_PIECE;
            case Call.SnapshotHeld held -> SEND_SNAPSHOT_HELD;
            case DirectCall direct -> throw new IllegalArgumentException("a direct call has no failpoint");
        };
    }

    /** Returns whether the file is the node's identity or metadata file. */
    private static boolean ofNode(String file) {
        return file.startsWith("node.");
    }

    private static Failpoint either(String file, Failpoint identity, Failpoint metadata) {
        return file.startsWith("node.diary") ? metadata : identity;
    }

    private static boolean snapshot(String file) {
        return file.startsWith("snap/");
    }

    /** Returns whether the file is a snapshot download. */
    private static boolean install(String file) {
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
            return install(from) ? RENAME_INSTALL : RENAME_SNAPSHOT;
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
            return install(file) ? WRITE_INSTALL : WRITE_SNAPSHOT;
        }
        if (ofNode(file)) {
            return either(file, WRITE_IDENTITY, WRITE_DIARY);
        }
        return unfinished(file) ? WRITE_HEADER : WRITE_BATCH;
    }

    /** Returns whether the bytes are a segment footer. */
    static boolean footer(ByteBuffer bytes) {
        return bytes.remaining() >= Integer.BYTES && bytes.getInt(bytes.position()) == FOOTER;
    }

    /** Returns the crash injection point that a node passes before it writes to the given existing file. */
    static Failpoint overwriting(String file) {
        return !ofNode(file) && !snapshot(file) && unfinished(file) ? CLEAR_SEGMENT : writing(file);
    }

    static Failpoint forcing(String file) {
        if (snapshot(file)) {
            return install(file) ? FORCE_INSTALL : FORCE_SNAPSHOT;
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
