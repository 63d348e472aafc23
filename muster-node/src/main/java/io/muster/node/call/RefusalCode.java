package io.muster.node.call;

import io.muster.ClusterStatus.Phase;
import io.muster.CommandId;
import io.muster.CommandRejectedException;
import io.muster.IdempotencyConflictException;
import io.muster.MembershipException;
import io.muster.MusterException;
import io.muster.NoQuorumException;
import io.muster.NotLeaderException;
import io.muster.NotReadyException;
import io.muster.Outcome;
import io.muster.OverloadedException;
import io.muster.SessionExpiredException;
import io.muster.StorageException;
import io.muster.heap.HeapBudget;
import io.muster.raft.Payload;
import io.muster.status.RefusalKind;
import io.muster.wire.Call;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The reason for which a leader refuses a forwarded call. The reply carries its number and the leader's message.
 *
 * <p>The receiver reads the {@link RefusalKind} and the time to wait from the message, and also the code if it does not
 * know the number. So each message must keep the prefix and the phrase that its constant names.
 */
public enum RefusalCode {
    // The order matters: of two constants with the same message prefix, the more specific one comes first.
    UNKNOWN_COMMAND(1, NotReadyException.CODE, RefusalCode.UNKNOWN_COMMAND_PHRASE),
    KEYS_FULL(2, OverloadedException.CODE, RefusalCode.KEYS_FULL_PHRASE),
    FORWARDED_FULL(21, OverloadedException.CODE, RefusalCode.FORWARDED_PHRASE),
    OVERLOADED(3, OverloadedException.CODE, ""),
    NO_QUORUM(4, NoQuorumException.CODE, ""),
    NOT_LEADER(5, NotLeaderException.CODE, ""),
    NOT_ENCODABLE(6, CommandRejectedException.CODE, "NOT_ENCODABLE"),
    TOO_LARGE(7, CommandRejectedException.CODE, ""),
    VOIDED(8, VoidedWriteException.VOIDED, ""),
    REPEATED(9, VoidedWriteException.REPEATED, ""),
    ALREADY_APPLIED(22, SessionExpiredException.CODE, RefusalCode.ALREADY_APPLIED_PHRASE),
    SESSION_EXPIRED(10, SessionExpiredException.CODE, ""),
    KEY_CONFLICT(11, IdempotencyConflictException.CODE, ""),
    DISK_FULL(12, StorageException.Reason.DISK_FULL),
    STORAGE_FAILED(13, StorageException.Reason.FAILED),
    STORAGE_CORRUPT(14, StorageException.Reason.CORRUPT),
    CHANGE_PENDING(15, MembershipException.Reason.PENDING),
    NOT_CAUGHT_UP(16, MembershipException.Reason.NOT_CAUGHT_UP),
    NO_MAJORITY(17, MembershipException.Reason.NO_MAJORITY),
    CHANGE_IMPOSSIBLE(18, MembershipException.Reason.IMPOSSIBLE),
    CHANGE_UNFINISHED(19, MembershipException.Reason.UNFINISHED),
    NOT_READY(20, "", "");

    /** The phrase in the message of {@link #UNKNOWN_COMMAND}. */
    static final String UNKNOWN_COMMAND_PHRASE = "runs a version that does not know ";

    /** The prefix of {@code OverloadedException.limit()} that identifies a {@link #KEYS_FULL} refusal. */
    public static final String KEYS_FULL_PHRASE = "the table of idempotency keys";

    /** The prefix for a full backlog of work. It shares {@link #KEYS_FULL}, because no node retries it. */
    public static final String BACKLOG_PHRASE = "the backlog of the work that writes have started";

    /** The limit of a write that would miss its deadline. It also shares {@link #KEYS_FULL}. */
    public static final String DEADLINE_PHRASE = "the queue of the writes that can finish within this timeout";

    /** The limit of a standing queue, for callers that do not want to wait. */
    public static final String STANDING_PHRASE = "the leader's queue of writes (muster.limits.when-full=refuse)";

    /** The limit of a {@link #FORWARDED_FULL} refusal. */
    public static final String FORWARDED_PHRASE = "the leader's queue of forwarded writes";

    /**
     * The phrase of {@link #ALREADY_APPLIED}. An older client takes that reply for a result that is lost. After a
     * conflict, it might send the write again without its key.
     */
    public static final String ALREADY_APPLIED_PHRASE = "already applied";

    /** The end of the message of an {@link OverloadedException}, which carries its time to wait. */
    private static final Pattern WAIT = Pattern.compile(" is full, retry in (\\d{1,15}) ms");

    /** The phrases by which a leader's message names a kind that its number does not tell. */
    private static final Map<String, RefusalKind> KINDS = Map.of(
            DEADLINE_PHRASE,
            RefusalKind.DEADLINE,
            HeapBudget.FULL_PHRASE,
            RefusalKind.HEAP,
            KEYS_FULL_PHRASE,
            RefusalKind.STORED,
            BACKLOG_PHRASE,
            RefusalKind.STORED);

    private final int number;
    private final String start;
    private final String phrase;
    private final StorageException.@Nullable Reason storage;
    private final MembershipException.@Nullable Reason membership;

    RefusalCode(int number, String start, String phrase) {
        this(number, start, phrase, null, null);
    }

    RefusalCode(int number, StorageException.Reason reason) {
        this(number, reason.code(), "", reason, null);
    }

    RefusalCode(int number, MembershipException.Reason reason) {
        this(number, MembershipException.CODE + " " + reason + ": ", "", null, reason);
    }

    RefusalCode(
            int number,
            String start,
            String phrase,
            StorageException.@Nullable Reason storage,
            MembershipException.@Nullable Reason membership) {
        this.number = number;
        this.start = start;
        this.phrase = phrase;
        this.storage = storage;
        this.membership = membership;
    }

    /** Returns the code of a refusal that this node has created. */
    public static RefusalCode of(MusterException refusal) {
        return switch (refusal) {
            case UnknownCommandException _ -> UNKNOWN_COMMAND;
            case OverloadedException full ->
                switch (RefusalKind.of(full)) {
                    case FORWARDED -> FORWARDED_FULL;
                    case DEADLINE, HEAP, STORED -> KEYS_FULL;
                    case LOAD, OTHER -> OVERLOADED;
                };
            case CommandRejectedException rejected ->
                rejected.reason() == CommandRejectedException.Reason.NOT_ENCODABLE ? NOT_ENCODABLE : TOO_LARGE;
            case MembershipException change ->
                first(code -> code.membership == change.reason()).orElse(NOT_READY);
            default ->
                first(code -> code.phrase.isEmpty() && code.start.equals(refusal.code()))
                        .orElse(NOT_READY);
        };
    }

    /** Returns the code of a reply whose outcome is not {@link Call.Reply#APPLIED}. */
    public static RefusalCode of(Call.Reply reply) {
        return first(code -> code.number == reply.index()).orElseGet(() -> {
            String message = message(reply);
            return first(code -> message.startsWith(code.start) && message.contains(code.phrase))
                    .orElseThrow();
        });
    }

    /** Returns the kind of a leader's refusal with this code. No other place reads a kind from a message. */
    private RefusalKind kindIn(String message) {
        return switch (this) {
            case OVERLOADED -> RefusalKind.LOAD;
            case FORWARDED_FULL -> RefusalKind.FORWARDED;
            case KEYS_FULL, NOT_READY ->
                KINDS.entrySet().stream()
                        .filter(phrase -> message.contains(phrase.getKey()))
                        .map(Map.Entry::getValue)
                        .findAny()
                        .orElse(RefusalKind.OTHER);
            default -> RefusalKind.OTHER;
        };
    }

    private static Optional<RefusalCode> first(Predicate<RefusalCode> test) {
        return Stream.of(values()).filter(test).findFirst();
    }

    /** Returns the leader's message in a reply. */
    public static String message(Call.Reply reply) {
        return new String(reply.payload().toArray(), StandardCharsets.UTF_8);
    }

    /** Returns a reply with this code. Its outcome is {@link Call.Reply#REFUSED} or {@link Call.Reply#UNKNOWN}. */
    public Call.Reply reply(int group, long token, int outcome, String message) {
        return new Call.Reply(group, token, outcome, number, Payload.wrap(message.getBytes(StandardCharsets.UTF_8)));
    }

    /**
     * Returns whether this refusal fails a write without a retry. A retry would not succeed soon, and later writes
     * would wait behind it.
     */
    public boolean isFinal() {
        return switch (this) {
            case UNKNOWN_COMMAND, KEYS_FULL, NOT_ENCODABLE, TOO_LARGE, VOIDED, REPEATED -> true;
            default -> false;
        };
    }

    /** Returns the exception to give to the caller. Its text is {@code source} followed by {@code message}. */
    public MusterException exception(String source, String message, @Nullable CommandId id, Duration election) {
        String quoted = source + message;
        String detail = message.startsWith(start) ? message.substring(start.length()) : message;
        if (storage != null) {
            return new StorageException(storage, Outcome.DEFINITE, quoted, id);
        }
        if (membership != null) {
            return new MembershipException(membership, source + detail);
        }
        return switch (this) {
            case VOIDED, REPEATED -> new VoidedWriteException(start, detail.strip(), id);
            case OVERLOADED, KEYS_FULL, FORWARDED_FULL -> new OverloadedException(quoted, waitIn(message), id);
            case NOT_ENCODABLE ->
                new CommandRejectedException(CommandRejectedException.Reason.NOT_ENCODABLE, quoted, id);
            case TOO_LARGE -> new CommandRejectedException(CommandRejectedException.Reason.TOO_LARGE, quoted, id);
            case NO_QUORUM, NOT_LEADER -> new NoQuorumException(quoted, election, id);
            default -> new NotReadyException(Phase.RUNNING, quoted, id);
        };
    }

    /** Returns the exception for a caller whose forwarded call the leader has refused. */
    public static MusterException exception(Call.Reply reply, @Nullable CommandId id, Duration election) {
        RefusalCode code = of(reply);
        String message = message(reply);
        return code.kindIn(message).mark(code.exception("the leader says: ", message, id, election));
    }

    /** Returns a copy of a refusal for another call, which fails for the same reason. */
    public static MusterException copyFor(
            MusterException refusal, String source, @Nullable CommandId id, Duration election) {
        String message = refusal.getMessage();
        int end = message.lastIndexOf(" [command ");
        return RefusalKind.of(refusal)
                .mark(of(refusal).exception(source, end < 0 ? message : message.substring(0, end), id, election));
    }

    private static Duration waitIn(String message) {
        Matcher wait = WAIT.matcher(message);
        return wait.find() ? Duration.ofMillis(Long.parseLong(wait.group(1))) : RefusalMapper.SOON;
    }
}
