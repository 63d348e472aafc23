package io.muster.node.client;

import io.muster.BulkResult;
import io.muster.CommandResult;
import io.muster.Host;
import io.muster.Requests;
import io.muster.apply.WriteLookup;
import io.muster.apply.typed.TypedStateMachine;
import io.muster.codec.RecentFailures;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Decodes the results of a group's typed state machine, and finds the details of its exceptions. Thread-safe. */
public final class TypedReplies {
    private final GroupHandle group;
    private final Host host;

    private volatile @Nullable Requests requests;

    TypedReplies(GroupHandle group, Host host) {
        this.group = group;
        this.host = host;
    }

    /** Sets the way to the leader, for the exceptions that this node's replica has not seen. */
    public void askWith(Requests others) {
        requests = others;
    }

    @SuppressWarnings("TypeParameterUnusedInFormals") // the result type is known to the caller
    <R extends @Nullable Object> R open(CommandResult result) {
        byte[] outcome = result.bytes();
        return group.typed().result(outcome, TypedStateMachine.isFailure(outcome) ? await(result.index(), 1) : null);
    }

    <R extends @Nullable Object> CompletableFuture<R> openLater(CommandResult result) {
        byte[] outcome = result.bytes();
        return TypedStateMachine.isFailure(outcome)
                ? find(result.index(), 1).thenApply(thrown -> group.typed().<R>result(outcome, thrown))
                : CompletableFuture.completedFuture(group.typed().<R>result(outcome, null));
    }

    <R extends @Nullable Object> BulkResult<R> openAll(BulkResult<byte[]> encoded) {
        int failed = (int) IntStream.range(0, encoded.size())
                .filter(at -> encoded.failure(at).isEmpty() && TypedStateMachine.isFailure(encoded.get(at)))
                .count();
        RecentFailures.OfEntry thrown = failed > 0 ? await(encoded.index(), failed) : null;
        List<Callable<R>> outcomes = IntStream.range(0, encoded.size())
                .<Callable<R>>mapToObj(at -> () -> group.typed().<R>result(encoded.get(at), thrown))
                .toList();
        return new BulkResult<>(encoded.index(), outcomes);
    }

    private CompletableFuture<RecentFailures.OfEntry> find(long index, int count) {
        return new WriteLookup(host, group, requests, group.typed().recentFailures())
                .failures(index, count, WriteLookup.SHORT_WAIT);
    }

    private RecentFailures.OfEntry await(long index, int count) {
        return WriteLookup.await(host, find(index, count), RecentFailures.OfEntry.none());
    }
}
