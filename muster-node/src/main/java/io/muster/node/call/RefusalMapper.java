package io.muster.node.call;

import io.muster.ClusterStatus.Phase;
import io.muster.CommandId;
import io.muster.CommandRejectedException;
import io.muster.MembershipException;
import io.muster.MusterException;
import io.muster.NoQuorumException;
import io.muster.NotLeaderException;
import io.muster.NotReadyException;
import io.muster.raft.Refusal;
import io.muster.status.RefusalKind;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Converts refusals of the Raft core to API exceptions. */
public final class RefusalMapper {
    static final Duration SOON = Duration.ofMillis(100);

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
            case Refusal.Overloaded(String limit) -> RefusalKind.LOAD.overload(limit, SOON, id);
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

    /** Returns the exception for a voided write, or for a malformed one if {@code reason} is empty. */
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
}
