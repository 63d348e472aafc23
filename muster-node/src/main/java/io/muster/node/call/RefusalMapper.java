package io.muster.node.call;

import io.muster.ClusterStatus.Phase;
import io.muster.CommandId;
import io.muster.CommandRejectedException;
import io.muster.MembershipException;
import io.muster.MusterException;
import io.muster.NoQuorumException;
import io.muster.NotLeaderException;
import io.muster.NotReadyException;
import io.muster.Outcome;
import io.muster.OverloadedException;
import io.muster.StorageException;
import io.muster.raft.Refusal;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Converts refusals of the Raft core to API exceptions, and to and from their text on the wire. */
public final class RefusalMapper {
    private static final Duration SOON = Duration.ofMillis(100);

    private RefusalMapper() {}

    /** Converts the Raft core's refusal of a request to the API exception that the caller gets. */
    public static MusterException of(
            Refusal refusal, @Nullable CommandId id, LongFunction<@Nullable String> nameOf, Duration election) {
        return switch (refusal) {
            case Refusal.NotLeader(long leader) ->
                leader == 0
                        ? new NoQuorumException("no leader is known", election, id)
                        : new NotLeaderException(nameOf.apply(leader), null, id);
            case Refusal.NoQuorum(int reachable, int needed) ->
                new NoQuorumException("the leader reaches " + reachable + " voters and needs " + needed, election, id);
            case Refusal.HandingOver(long target) ->
                new NoQuorumException("the leadership is being handed over to " + nameOf.apply(target), election, id);
            case Refusal.ChangePending(long index) ->
                new MembershipException(
                        MembershipException.Reason.PENDING,
                        "the configuration at index " + index + " is not settled yet; one change at a time");
            case Refusal.NotCaughtUp(long member, long held, long needed) ->
                new MembershipException(
                        MembershipException.Reason.NOT_CAUGHT_UP,
                        "node " + name(nameOf, member) + " holds the log up to " + held + " and needs " + needed
                                + " before it can vote");
            case Refusal.BadChange(String why) -> new MembershipException(MembershipException.Reason.IMPOSSIBLE, why);
            case Refusal.Overloaded(String limit) -> new OverloadedException(limit, SOON, id);
            case Refusal.TooLarge(int bytes, int max) -> tooLarge(bytes, max, id);
            case Refusal.Halted(String reason) -> new NotReadyException(Phase.HALTED, reason, id);
        };
    }

    private static String name(LongFunction<@Nullable String> nameOf, long key) {
        String name = nameOf.apply(key);
        return name == null ? "#" + Long.toHexString(key) : name;
    }

    public static CommandRejectedException tooLarge(int bytes, int max, @Nullable CommandId id) {
        return new CommandRejectedException(
                CommandRejectedException.Reason.TOO_LARGE,
                "command of " + bytes + " bytes, at most " + max + " fit (muster.limits.command-size)",
                id);
    }

    /**
     * Returns the exception for a write that was voided for a reason, or that is malformed if the reason is empty.
     */
    public static MusterException rejected(byte[] reason, @Nullable CommandId id) {
        if (reason.length > 0) {
            return new VoidedWriteException(
                    VoidedWriteException.VOIDED,
                    "the write was voided and has no effect: " + new String(reason, StandardCharsets.UTF_8),
                    id);
        }
        return noCommand(id);
    }

    /** Returns the exception for a write whose bytes no version of the software could decode as a command. */
    public static CommandRejectedException noCommand(@Nullable CommandId id) {
        return new CommandRejectedException(
                CommandRejectedException.Reason.NOT_ENCODABLE, "its bytes are no command of the group", id);
    }

    /**
     * Returns the text that the leader sends back when it refuses a forwarded call: the exception's message, or its
     * error code if it has no message.
     */
    public static String text(MusterException refusal) {
        return refusal.getMessage() == null ? refusal.code() : refusal.getMessage();
    }

    /** Converts the text with which the leader refused a forwarded call back into an exception. */
    public static MusterException parse(String text, @Nullable CommandId id, Duration election) {
        return parse(text, "the leader says: ", id, election);
    }

    /**
     * Returns a copy of the exception {@code refusal} that carries the command id {@code id}. The copy is used to fail
     * another call for the same reason.
     */
    public static MusterException copyFor(
            MusterException refusal, String how, @Nullable CommandId id, Duration election) {
        String text = text(refusal);
        int end = text.lastIndexOf(" [command ");
        return parse(end < 0 ? text : text.substring(0, end), how, id, election);
    }

    private static MusterException parse(String text, String who, @Nullable CommandId id, Duration election) {
        String message = who + text;
        for (String code : List.of(VoidedWriteException.VOIDED, VoidedWriteException.REPEATED)) {
            if (text.startsWith(code)) {
                return new VoidedWriteException(
                        code, text.substring(code.length()).strip(), id);
            }
        }
        if (text.startsWith(OverloadedException.CODE)) {
            return new OverloadedException(message, SOON, id);
        }
        if (text.startsWith(CommandRejectedException.CODE)) {
            CommandRejectedException.Reason reason = text.contains(CommandRejectedException.Reason.NOT_ENCODABLE.name())
                    ? CommandRejectedException.Reason.NOT_ENCODABLE
                    : CommandRejectedException.Reason.TOO_LARGE;
            return new CommandRejectedException(reason, message, id);
        }
        for (MembershipException.Reason reason : MembershipException.Reason.values()) {
            String start = MembershipException.CODE + " " + reason + ": ";
            if (text.startsWith(start)) {
                return new MembershipException(reason, who + text.substring(start.length()));
            }
        }
        for (StorageException.Reason reason : StorageException.Reason.values()) {
            if (text.startsWith(reason.code())) {
                return new StorageException(reason, Outcome.DEFINITE, message, id);
            }
        }
        if (text.startsWith(NoQuorumException.CODE) || text.startsWith(NotLeaderException.CODE)) {
            return new NoQuorumException(message, election, id);
        }
        return new NotReadyException(Phase.RUNNING, message, id);
    }
}
