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
    /** The identity file is made under its temporary name. */
    CREATE_IDENTITY,
    /** A slot of the identity file is written. */
    WRITE_IDENTITY,
    /** The identity file is forced. */
    FORCE_IDENTITY,
    /** The identity file gets its name. */
    RENAME_IDENTITY,
    /** The identity file is read. */
    READ_IDENTITY,
    /** The diary is made under its temporary name. */
    CREATE_DIARY,
    /** A page of the diary is written. */
    WRITE_DIARY,
    /** The diary is forced. */
    FORCE_DIARY,
    /** The diary gets its name. */
    RENAME_DIARY,
    /** The diary is read. */
    READ_DIARY,
    /** A segment is made under its temporary name. */
    CREATE_SEGMENT,
    /** The header of a new segment is written. */
    WRITE_HEADER,
    /** A new segment is forced, before it has its name. */
    FORCE_SEGMENT,
    /** A segment gets its name. */
    RENAME_SEGMENT,
    /** A segment is read: by recovery, or for a follower that is behind. */
    READ_SEGMENT,
    /** A batch of records is written. */
    WRITE_BATCH,
    /** A batch of records is forced. */
    FORCE_BATCH,
    /** What a finished segment holds is written behind it. */
    WRITE_FOOTER,
    /** A file is deleted: an unfinished one, an old segment, or what recovery found to be worthless. */
    DELETE_FILE,
    /** A record that lets the log of a group begin later is written. */
    COMPACT_LOG,
    /** A segment that no group needs any more loses its name, to be used again. */
    RECYCLE_SEGMENT,
    /** It is overwritten with zeros. */
    CLEAR_SEGMENT,
    /** The directory of the segments is forced. */
    FORCE_LOG_DIRECTORY,
    /** The data directory itself is forced. */
    FORCE_DATA_DIRECTORY,
    /** Entries leave for a follower. */
    SEND_APPEND,
    /** An acknowledgement or a rejection leaves. */
    SEND_APPEND_REPLY,
    /** A question for votes without consequences leaves. */
    SEND_PRE_VOTE,
    /** The answer to it leaves. */
    SEND_PRE_VOTE_REPLY,
    /** A question for votes leaves. */
    SEND_VOTE,
    /** A vote, or the refusal of one, leaves. */
    SEND_VOTE_REPLY,
    /** A heartbeat leaves. */
    SEND_HEARTBEAT,
    /** The answer to a heartbeat leaves. */
    SEND_HEARTBEAT_REPLY,
    /** A leader offers a snapshot. */
    SEND_SNAPSHOT_OFFER,
    /** A leader tells its successor to campaign. */
    SEND_TIMEOUT_NOW,
    /** A follower asks the leader for a read index. */
    SEND_READ_INDEX,
    /** The leader tells it. */
    SEND_READ_INDEX_REPLY,
    /** A write is forwarded to the leader. */
    SEND_PROPOSE,
    /** The leader answers a forwarded write. */
    SEND_REPLY,
    /** A caller is about to get its answer. */
    ANSWER_CALLER,
    /** Work was put before the loop. */
    HAND_TO_LOOP,
    /** The loop begins a turn. */
    TURN_OF_LOOP,
    /** Work was put before the log thread. */
    HAND_TO_LOG,
    /** The log thread begins a turn. */
    TURN_OF_LOG,
    /** Committed entries were put before the applier. */
    HAND_TO_APPLIER,
    /** The applier begins a turn. */
    TURN_OF_APPLIER,
    /** The state machine is about to carry out a command. */
    APPLY_COMMAND,
    /** Work was put before the courier of snapshots. */
    HAND_TO_COURIER,
    /** The courier begins a turn. */
    TURN_OF_COURIER,
    /** The background thread was told that a segment was begun. */
    HAND_TO_HOUSEKEEPER,
    /** The background thread begins a turn. */
    TURN_OF_HOUSEKEEPER,
    /** A snapshot is begun under its temporary name, of this node's state or of one that another node sends. */
    CREATE_SNAPSHOT,
    /** A chunk of a snapshot of this node's state is written. */
    WRITE_SNAPSHOT,
    /** Chunks of it are forced. */
    FORCE_SNAPSHOT,
    /** It gets its name. */
    RENAME_SNAPSHOT,
    /** A chunk of a snapshot that another node sends is written. */
    WRITE_INSTALL,
    /** Chunks of it are forced. */
    FORCE_INSTALL,
    /** It gets its name. */
    RENAME_INSTALL,
    /** The directory of the snapshots is forced. */
    FORCE_SNAPSHOT_DIRECTORY,
    /** A snapshot is read: to restore a state, for another node, or to go on with an unfinished one. */
    READ_SNAPSHOT,
    /** A snapshot goes since a newer one is durable, or an unfinished one since nobody will finish it. */
    DELETE_SNAPSHOT,
    /** A piece of a snapshot is asked for. */
    SEND_SNAPSHOT_ASK,
    /** A piece of a snapshot leaves, or the news that it is gone. */
    SEND_SNAPSHOT_PIECE,
    /** A follower says which snapshot it can give away. */
    SEND_SNAPSHOT_HELD;

    private static final int FOOTER = 0x4D534654;

    private final String label = name().toLowerCase(java.util.Locale.ROOT).replace('_', ' ');
    private final String hits = "failpoint hit: " + label;
    private final String crashes = "failpoint crashed: " + label;

    /**
     * Name for people.
     *
     * @return such as {@code force batch}
     */
    public String label() {
        return label;
    }

    /**
     * Under which name it is counted how often nodes came by.
     *
     * @return name of a count
     */
    public String hits() {
        return hits;
    }

    /**
     * Under which name it is counted how often nodes were stopped here.
     *
     * @return name of a count
     */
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

    /** Whether it is the identity file or the diary. */
    private static boolean ofNode(String file) {
        return file.startsWith("node.");
    }

    private static Failpoint either(String file, Failpoint identity, Failpoint diary) {
        return file.startsWith("node.diary") ? diary : identity;
    }

    private static boolean snapshot(String file) {
        return file.startsWith("snap/");
    }

    /** Whether another node sends it. */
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

    /** Whether this is written behind the batches of a segment, and not as one of them. */
    static boolean footer(ByteBuffer bytes) {
        return bytes.remaining() >= Integer.BYTES && bytes.getInt(bytes.position()) == FOOTER;
    }

    /** Where a file is written that was there before it was opened. */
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
            case "muster-courier" -> HAND_TO_COURIER;
            default -> HAND_TO_HOUSEKEEPER;
        };
    }

    static Failpoint turnOf(String duty) {
        return switch (duty) {
            case "muster-loop" -> TURN_OF_LOOP;
            case "muster-log" -> TURN_OF_LOG;
            case "muster-apply" -> TURN_OF_APPLIER;
            case "muster-courier" -> TURN_OF_COURIER;
            default -> TURN_OF_HOUSEKEEPER;
        };
    }
}
