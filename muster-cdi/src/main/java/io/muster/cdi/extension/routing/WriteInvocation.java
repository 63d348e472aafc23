package io.muster.cdi.extension.routing;

import io.muster.CommandId;
import io.muster.CommandResult;
import io.muster.CommandTimeoutException;
import io.muster.Group;
import io.muster.IdempotencyConflictException;
import io.muster.MusterException;
import io.muster.Outcome;
import io.muster.OverloadedException;
import io.muster.WriteOptions;
import io.muster.apply.RefusedIds;
import io.muster.cdi.extension.model.BeanMethod.WriteMethod;
import io.muster.cdi.extension.model.WriteAnnotations;
import io.muster.cdi.options.KeyClaim;
import io.muster.cdi.options.OptionScope;
import io.muster.cdi.options.OptionScope.Place;
import io.muster.cdi.options.UnusedKeys;
import jakarta.interceptor.InvocationContext;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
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

    private final @Nullable KeyClaim claim;
    private final Place place;
    private final boolean onlyOne;
    private final boolean keyAlone;
    private final String write;
    private final Duration timeout;
    private volatile @Nullable CommandId id;

    /** The group that has allocated the id, if it can take the id back. */
    private volatile @Nullable RefusedIds source;

    private volatile @Nullable CommandResult returned;
    /** Whether an attempt may have reached the log. No later failure is then definite. */
    private volatile boolean ambiguous;
    /** What this write has taken of the key or the command id of the options block, or null. */
    private volatile KeyClaim.@Nullable Share share;
    /** Whether the inherited key has conflicted, so that all further attempts go without it. */
    private volatile boolean keyless;
    /** Whether an attempt is in progress. */
    private volatile boolean open;
    /** Whether attempts overlapped, as after an asynchronous timeout. No failure is then definite. */
    private volatile boolean overlapped;

    private WriteInvocation(@Nullable OptionScope scope, String write, Duration fallback, boolean onlyOne) {
        this.claim = scope == null ? null : scope.claim();
        this.place = scope == null ? Place.OWN : scope.place();
        this.onlyOne = onlyOne;
        this.keyAlone = scope != null && scope.keyAlone();
        this.write = write;
        this.timeout = scope == null
                ? fallback
                : Objects.requireNonNullElse(scope.options().timeout(), fallback);
        this.id = claim == null ? null : claim.id(claim.next(write, place, onlyOne));
        // A caller that supplies an id may have used it before.
        this.ambiguous = id != null;
    }

    /** Begins an attempt of the logical call that an invocation belongs to. */
    static WriteInvocation of(
            InvocationContext call, CallerContext caller, WriteMethod method, Duration fallback, SecondWrites second) {
        Duration timeout = method.timeout() == null ? fallback : method.timeout();
        if (!caller.intercepted()) {
            return create(caller.scope(), method.where(), timeout, second);
        }
        WriteInvocation attempt = (WriteInvocation) call.getContextData()
                .computeIfAbsent(NAME, name -> create(caller.scope(), method.where(), timeout, second));
        attempt.begin();
        return attempt;
    }

    private static WriteInvocation create(
            @Nullable OptionScope scope, String write, Duration fallback, SecondWrites second) {
        boolean inherits = scope != null && scope.claim() != null && scope.place() != Place.OWN;
        return new WriteInvocation(scope, write, fallback, inherits && second.areRefused());
    }

    /** Begins the commit of a bulk write, with the options of the calling thread. */
    static WriteInvocation ofBulk(Duration fallback, SecondWrites second) {
        return create(OptionScope.current(), "Bulk.commit()", fallback, second);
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
                ? new WriteInvocation(caller.scope(), "", Duration.ZERO, true).failed(failure)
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
    WriteOptions options(Group group, boolean forward, SecondWrites secondWrites) {
        if (claim != null && share == null) {
            share = claim.take(write, place, onlyOne);
        }
        if (claim == null) {
            UnusedKeys.countKeylessWrite();
        } else if (keyless || share == KeyClaim.Share.NONE) {
            secondWrites.report(write);
        }
        CommandId known = id;
        if (known == null) {
            known = group.newCommand();
            id = known;
            source = group instanceof RefusedIds ids ? ids : null;
        }
        return new WriteOptions(timeout, known, key(), forward);
    }

    /** Sends the write, and sends it again without its key if that is only inherited and has conflicted. */
    <T> T send(Supplier<T> command) {
        try {
            return command.get();
        } catch (IdempotencyConflictException e) {
            if (!mayDropKey()) {
                throw e;
            }
            dropKey();
            return command.get();
        }
    }

    /** Like {@link #send}, but does not wait. */
    <T> CompletableFuture<T> submit(Supplier<CompletableFuture<T>> command) {
        CompletableFuture<T> sent = command.get();
        if (!mayDropKey()) {
            return sent;
        }
        return sent.exceptionallyCompose(failure -> {
            if (CallRouter.causeOf(failure) instanceof IdempotencyConflictException) {
                dropKey();
                return command.get();
            }
            return CompletableFuture.failedFuture(failure);
        });
    }

    private boolean mayDropKey() {
        return claim != null && place == Place.INNER && !onlyOne && !keyAlone;
    }

    private void dropKey() {
        keyless = true;
        id = null;
    }

    /** Returns the idempotency key of the call, or null. */
    @Nullable
    String key() {
        KeyClaim.Share taken = share;
        return claim == null || keyless
                ? null
                : claim.key(taken == null ? claim.next(write, place, onlyOne) : taken, write);
    }

    /** Returns whether a conflict of the key gives way to the result of the first call. */
    boolean keyAlone() {
        return keyAlone;
    }

    /**
     * Records a result that the caller may not get, because it cannot be rebuilt or an enclosing timeout discards it. A
     * retry then gets this result, instead of applying the write again.
     */
    void keep(CommandResult result) {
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
        KeyClaim.Share taken = share;
        if (claim != null && taken != null) {
            share = null;
            claim.giveBack(taken, write);
        }
        if (failure.outcome() == Outcome.UNKNOWN) {
            ambiguous = true;
        }
        open = false;
        if (failure.outcome() == Outcome.DEFINITE && (ambiguous || overlapped)) {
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

    /** Gives up an id that has reached no log, unless another attempt has begun with it. A retry gets a new one. */
    private synchronized OverloadedException withoutId(OverloadedException refusal) {
        CommandId used = id;
        RefusedIds ids = source;
        if (used == null || ids == null || open || ambiguous || overlapped) {
            return refusal;
        }
        id = null;
        return ids.exchangeId(used, refusal);
    }
}
