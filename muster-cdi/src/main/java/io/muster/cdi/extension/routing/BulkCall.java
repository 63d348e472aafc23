package io.muster.cdi.extension.routing;

import io.muster.BulkResult;
import io.muster.CommandResult;
import io.muster.Group;
import io.muster.IdempotencyConflictException;
import io.muster.MusterException;
import io.muster.apply.entry.BulkFormat;
import io.muster.cdi.Bulk;
import io.muster.cdi.extension.model.BeanMethod.WriteMethod;
import io.muster.cdi.extension.replica.ResultCodec;
import io.muster.codec.RecentFailures;
import io.muster.options.OptionScope;
import io.muster.options.ScopedStage;
import io.muster.read.ClientSession;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** An encoded write that waits in a {@link Bulk}. */
@SuppressWarnings("ArrayRecordComponent") // never compared
record BulkCall(
        CallRouter router, Group group, ClientSession session, WriteMethod method, Duration timeout, byte[] command)
        implements Bulk.Call {
    @Override
    public void checkCompatible(Bulk.Call other) {
        BulkCall first = (BulkCall) other;
        if (!first.group.name().equals(group.name())) {
            throw new IllegalStateException(this + " is in group " + group.name() + ", but " + first + " is in group "
                    + first.group.name() + ": use one Bulk for each group");
        }
        if (!first.router.equals(router)) {
            throw new IllegalStateException(this + " and " + first + " belong to different nodes: use one Bulk each");
        }
    }

    @Override
    public BulkResult<@Nullable Object> commit(List<Bulk.Call> all) {
        Commit commit = new Commit(all);
        BulkResult<byte[]> results;
        try {
            try {
                results = group.callAll(
                        commit.commands(), commit.attempt.blockingOptions(router.node(), group, commit.forwards()));
            } catch (IdempotencyConflictException e) {
                results = commit.split(router.replies().awaitFirst(group, commit.attempt, session, e), e);
            }
        } catch (MusterException e) {
            throw commit.attempt.failed(e);
        }
        return commit.decode(results, router.replies().await(commit.thrown(results)));
    }

    @Override
    public CompletionStage<BulkResult<@Nullable Object>> commitAsync(List<Bulk.Call> all) {
        return ScopedStage.of(OptionScope.current(), submit(new Commit(all)));
    }

    private CompletableFuture<BulkResult<@Nullable Object>> submit(Commit commit) {
        try {
            return group.submitAll(commit.commands(), commit.attempt.options(router.node(), group, commit.forwards()))
                    .exceptionallyCompose(
                            failure -> CallRouter.causeOf(failure) instanceof IdempotencyConflictException e
                                    ? router.replies()
                                            .first(group, commit.attempt, session, e)
                                            .thenApply(first -> commit.split(first, e))
                                    : CompletableFuture.failedFuture(failure))
                    .exceptionally(failure -> {
                        throw commit.attempt.failedLater(failure);
                    })
                    .thenCompose(results -> commit.thrown(results).thenApply(thrown -> commit.decode(results, thrown)));
        } catch (MusterException e) {
            return CompletableFuture.failedFuture(commit.attempt.failed(e));
        }
    }

    @Override
    public String toString() {
        return method.where();
    }

    /** One submission of the writes of a bulk. */
    private final class Commit {
        private final List<BulkCall> calls;
        private final WriteInvocation attempt;

        Commit(List<Bulk.Call> all) {
            calls = all.stream().map(BulkCall.class::cast).toList();
            Duration longest = calls.stream()
                    .map(call -> call.timeout)
                    .max(Comparator.naturalOrder())
                    .orElse(timeout);
            attempt = new WriteInvocation(OptionScope.current(), "Bulk.commit()", longest);
        }

        List<byte[]> commands() {
            return calls.stream().map(call -> call.command).toList();
        }

        boolean forwards() {
            return calls.stream().allMatch(call -> call.method.forward());
        }

        /** Returns the results of the first call with the key. Another number of writes is still a conflict. */
        BulkResult<byte[]> split(CommandResult first, IdempotencyConflictException conflict) {
            try {
                return BulkFormat.results(first, calls.size());
            } catch (IllegalStateException e) {
                throw conflict;
            }
        }

        CompletableFuture<RecentFailures.OfEntry> thrown(BulkResult<byte[]> encoded) {
            int failed = 0;
            boolean incomplete = false;
            for (int i = 0; i < calls.size(); i++) {
                if (encoded.failure(i).isEmpty() && ResultCodec.isFailure(encoded.get(i))) {
                    failed++;
                    incomplete |= ResultCodec.isIncomplete(calls.get(i).method, encoded.get(i));
                }
            }
            return failed == 0
                    ? CompletableFuture.completedFuture(RecentFailures.OfEntry.none())
                    : router.replies().thrown(group, encoded.index(), failed, incomplete);
        }

        BulkResult<@Nullable Object> decode(BulkResult<byte[]> encoded, RecentFailures.OfEntry thrown) {
            attempt.answered();
            List<Callable<@Nullable Object>> outcomes = new ArrayList<>();
            for (int i = 0; i < calls.size(); i++) {
                int position = i;
                outcomes.add(() -> router.replies()
                        .open(calls.get(position).method, encoded.get(position), encoded.index(), thrown));
            }
            return new BulkResult<@Nullable Object>(encoded.index(), outcomes);
        }
    }
}
