package io.muster.cdi.extension.routing;

import io.muster.CommandId;
import io.muster.CommandResult;
import io.muster.CommandTimeoutException;
import io.muster.Group;
import io.muster.MusterException;
import io.muster.MusterNode;
import io.muster.NotReadyException;
import io.muster.Outcome;
import io.muster.OverloadedException;
import io.muster.WriteOptions;
import io.muster.cdi.extension.model.BeanMethod.WriteMethod;
import io.muster.cdi.extension.model.WriteAnnotations;
import io.muster.internal.NodeInternals;
import io.muster.options.KeyClaim;
import io.muster.options.OptionScope;
import io.muster.options.RequestWrites;
import io.muster.scope.WriteWait;
import jakarta.interceptor.InvocationContext;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One logical write, across all its attempts. It is stored in the interceptor context data, so a retrying interceptor
 * reuses the command id until there is a result.
 *
 * <p>Used by the calling thread and, for an asynchronous write, by the thread that completes it.
 */
public final class WriteInvocation {
    private static final String NAME = "io.muster.cdi.attempt";

    private final @Nullable OptionScope scope;
    private final @Nullable KeyClaim claim;
    private final Consumer<Outcome> inRequest;
    private final String write;
    private final Duration timeout;
    private volatile @Nullable CommandId id;

    /** Returns the id to the group that has allocated it; null if the caller has supplied the id. */
    private volatile @Nullable BiFunction<CommandId, OverloadedException, OverloadedException> exchange;

    private volatile @Nullable CommandResult returned;
    /** Whether an attempt may have reached the log. No later failure is then definite. */
    private volatile boolean ambiguous;
    /** Whether this write holds the key or the command id of the options block. */
    private volatile boolean taken;
    /** Whether an attempt is in progress. */
    private volatile boolean open;
    /** Whether attempts overlapped, as after an asynchronous timeout. No failure is then definite. */
    private volatile boolean overlapped;

    WriteInvocation(@Nullable OptionScope scope, String write, Duration fallback) {
        this.scope = scope;
        this.claim = OptionScope.claimOf(scope);
        this.inRequest = RequestWrites.track(scope);
        this.write = write;
        this.timeout = scope == null
                ? fallback
                : Objects.requireNonNullElse(scope.options().timeout(), fallback);
        this.id = claim == null ? null : claim.id();
        // A caller that supplies an id may have used it before.
        this.ambiguous = id != null;
    }

    /** Begins an attempt of the logical call that an invocation belongs to. */
    static WriteInvocation of(InvocationContext call, CallerContext caller, WriteMethod method, Duration timeout) {
        if (!caller.intercepted()) {
            return new WriteInvocation(caller.scope(), method.where(), timeout);
        }
        WriteInvocation attempt = (WriteInvocation) call.getContextData()
                .computeIfAbsent(NAME, _ -> new WriteInvocation(caller.scope(), method.where(), timeout));
        attempt.begin();
        return attempt;
    }

    private synchronized void begin() {
        if (open) {
            overlapped = true;
        }
        open = true;
    }

    /**
     * Returns the exception to throw for a call that failed before it was routed. For a write it accounts for earlier
     * attempts; a read has no effects, so its failure is unchanged.
     */
    public static MusterException notReached(InvocationContext call, CallerContext caller, MusterException failure) {
        if (call.getContextData().get(NAME) instanceof WriteInvocation earlier) {
            earlier.begin();
            return earlier.failed(failure);
        }
        return WriteAnnotations.isWrite(call.getMethod())
                ? new WriteInvocation(caller.scope(), "", Duration.ZERO).failed(failure)
                : failure;
    }

    /** The id of the call; null as long as nothing was sent, and after a result. */
    @Nullable
    CommandId id() {
        return id;
    }

    /**
     * Returns the options of the next attempt, which reuses the id of an attempt without a result.
     *
     * @throws IllegalStateException if another write has claimed the block's idempotency key and command id
     */
    WriteOptions options(Supplier<MusterNode> node, Group group, boolean forward) {
        return options(node, group, forward, true);
    }

    /**
     * Like {@link #options}, for a call that blocks. If it may wait for long, the node chooses its id: a reserved id
     * keeps all later results of its session, and expires with it.
     */
    WriteOptions blockingOptions(Supplier<MusterNode> node, Group group, boolean forward) {
        try {
            return options(node, group, forward, WriteWait.current() == null);
        } catch (NotReadyException starting) {
            // A node has no ids before it has a cluster. The call itself waits for one, or is refused.
            return options(node, group, forward, false);
        }
    }

    private WriteOptions options(Supplier<MusterNode> node, Group group, boolean forward, boolean needsId) {
        if (claim != null && !taken) {
            claim.take(write);
            taken = true;
        }
        inRequest.accept(Outcome.UNKNOWN);
        CommandId known = id;
        if (known == null && needsId) {
            known = group.newCommand();
            id = known;
            exchange = (used, refusal) -> NodeInternals.of(node.get()).exchangeId(group.name(), used, refusal);
        }
        return new WriteOptions(timeout, known, key(), forward);
    }

    /** Returns the idempotency key of the call, or null. */
    @Nullable
    String key() {
        return claim == null ? null : claim.key();
    }

    /** Returns whether a conflict of the key gives way to the result of the first call. */
    boolean keyAlone() {
        return scope != null && scope.keyAlone();
    }

    /**
     * Records a result that the caller may not get, because it cannot be rebuilt or an enclosing timeout discards it. A
     * retry then gets this result, instead of applying the write again.
     */
    void keep(CommandResult result) {
        inRequest.accept(Outcome.APPLIED);
        returned = result;
        ambiguous = true;
        open = false;
    }

    /**
     * Returns the result that {@link #keep} recorded, or null. This object keeps it, because replicas
     * soon drop acknowledged results.
     */
    @Nullable
    CommandResult returned() {
        return returned;
    }

    /** Records a result, so the next attempt is a new command. */
    void answered() {
        inRequest.accept(Outcome.APPLIED);
        id = null;
        ambiguous = false;
        open = false;
    }

    /**
     * Records a failure, so the next attempt repeats this command.
     *
     * @return the failure, or one with an unknown outcome if an earlier attempt may have been applied
     */
    MusterException failed(MusterException failure) {
        // Adopt the id that was used: the node assigns a new one if the session expired before the call was sent.
        failure.commandId().ifPresent(used -> id = used);
        if (failure.outcome() == Outcome.UNKNOWN) {
            ambiguous = true;
        }
        Outcome outcome = failure.outcome() == Outcome.DEFINITE && (ambiguous || overlapped)
                ? Outcome.UNKNOWN
                : failure.outcome();
        if (claim != null && taken && claim.giveBack(outcome)) {
            taken = false;
        }
        open = false;
        inRequest.accept(outcome);
        if (outcome != failure.outcome()) {
            MusterException unknown = new CommandTimeoutException(
                    "an earlier attempt of this call may be in the log; the last attempt failed with: "
                            + failure.getMessage(),
                    id);
            // Not the cause, because code that looks for a root cause would take its outcome for that of the call.
            unknown.addSuppressed(failure);
            return unknown;
        }
        return failure instanceof OverloadedException refusal ? withoutId(refusal) : failure;
    }

    /** Like {@link #failed}, for any failure of a stage. */
    CompletionException failedLater(@Nullable Throwable failure) {
        Throwable cause = CallRouter.causeOf(failure);
        return new CompletionException(cause instanceof MusterException known ? failed(known) : cause);
    }

    /** Gives up an id that has reached no log, unless another attempt has begun with it. A retry gets a new one. */
    private synchronized OverloadedException withoutId(OverloadedException refusal) {
        CommandId used = id;
        var ids = exchange;
        if (used == null || ids == null || open || ambiguous || overlapped) {
            return refusal;
        }
        id = null;
        return ids.apply(used, refusal);
    }
}
