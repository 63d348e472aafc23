package io.muster.cdi.extension.routing;

import io.muster.ApplicationFailedException;
import io.muster.CommandResult;
import io.muster.Group;
import io.muster.IdempotencyConflictException;
import io.muster.MusterNode;
import io.muster.apply.WriteLookup;
import io.muster.cdi.extension.model.BeanMethod.WriteMethod;
import io.muster.cdi.extension.replica.BeanStateMachine;
import io.muster.cdi.extension.replica.ResultCodec;
import io.muster.codec.RecentFailures;
import io.muster.read.ClientSession;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Turns the replies to writes into values and exceptions, and finds what a reply leaves out. Thread-safe. */
final class WriteReplies {
    private final Supplier<MusterNode> node;
    private final Map<String, BeanStateMachine> machines;

    WriteReplies(Supplier<MusterNode> node, Map<String, BeanStateMachine> machines) {
        this.node = node;
        this.machines = machines;
    }

    private WriteLookup lookup(Group group) {
        return new WriteLookup(
                node.get().host(),
                group,
                node.get().requests(),
                Objects.requireNonNull(machines.get(group.name())).recentFailures());
    }

    /**
     * Finds the exceptions of an entry.
     *
     * @param count how many of its writes have failed
     * @param incomplete whether only a replica's own copy of one of them has all fields
     */
    CompletableFuture<RecentFailures.OfEntry> thrown(Group group, long index, int count, boolean incomplete) {
        return lookup(group).failures(index, count, incomplete ? WriteLookup.LONG_WAIT : WriteLookup.SHORT_WAIT);
    }

    RecentFailures.OfEntry await(CompletableFuture<RecentFailures.OfEntry> thrown) {
        return WriteLookup.await(node.get().host(), thrown, RecentFailures.OfEntry.none());
    }

    /** Returns the result of the first call with a write's key. It fails with the conflict if that is not found. */
    CompletableFuture<CommandResult> first(
            Group group, WriteInvocation attempt, ClientSession session, IdempotencyConflictException conflict) {
        return find(group, attempt, session).thenApply(found -> found.orElseThrow(() -> conflict));
    }

    /** Like {@link #first}, but waits. */
    CommandResult awaitFirst(
            Group group, WriteInvocation attempt, ClientSession session, IdempotencyConflictException conflict) {
        return WriteLookup.awaitResult(node.get().host(), find(group, attempt, session))
                .orElseThrow(() -> conflict);
    }

    private CompletableFuture<Optional<CommandResult>> find(
            Group group, WriteInvocation attempt, ClientSession session) {
        String key = attempt.key();
        return key != null && attempt.keyAlone()
                ? lookup(group).result(key, session)
                : CompletableFuture.completedFuture(Optional.empty());
    }

    /**
     * Returns the value of an outcome, or throws its exception.
     *
     * @param thrown the exceptions of the entry, or null if none of its writes has failed
     */
    @Nullable
    Object open(WriteMethod method, byte[] outcome, long index, RecentFailures.@Nullable OfEntry thrown)
            throws Exception {
        try {
            return ResultCodec.open(method, outcome, index, thrown == null ? null : thrown.next(outcome));
        } catch (Exception | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new ApplicationFailedException(e.getClass().getName(), e.getMessage());
        }
    }
}
