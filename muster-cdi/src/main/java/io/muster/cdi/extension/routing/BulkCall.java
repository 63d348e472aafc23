package io.muster.cdi.extension.routing;

import io.muster.ApplicationFailedException;
import io.muster.BulkResult;
import io.muster.Group;
import io.muster.MusterException;
import io.muster.WriteOptions;
import io.muster.cdi.Bulk;
import io.muster.cdi.extension.model.BeanMethod.WriteMethod;
import io.muster.cdi.extension.replica.ResultCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** An encoded write that waits in a {@link Bulk}. */
final class BulkCall implements Bulk.Call {
    private final CallRouter router;
    private final Group group;
    private final WriteMethod method;
    private final Duration timeout;
    private final byte[] command;

    BulkCall(CallRouter router, Group group, WriteMethod method, Duration defaultTimeout, byte[] command) {
        this.router = router;
        this.group = group;
        this.method = method;
        this.timeout = method.timeout() == null ? defaultTimeout : method.timeout();
        this.command = command;
    }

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
        try {
            return commit.decode(group.callAll(commit.commands(), commit.options()));
        } catch (MusterException e) {
            throw commit.attempt.failed(e);
        }
    }

    @Override
    public CompletionStage<BulkResult<@Nullable Object>> commitAsync(List<Bulk.Call> all) {
        Commit commit = new Commit(all);
        try {
            return group.submitAll(commit.commands(), commit.options()).handle((results, failure) -> {
                if (failure == null) {
                    return commit.decode(results);
                }
                Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
                throw new CompletionException(
                        cause instanceof MusterException known ? commit.attempt.failed(known) : cause);
            });
        } catch (MusterException e) {
            return CompletableFuture.failedFuture(commit.attempt.failed(e));
        }
    }

    private @Nullable Object open(byte[] result, long index) throws Exception {
        try {
            return ResultCodec.open(method, result, index);
        } catch (Exception | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new ApplicationFailedException(e.getClass().getName(), e.getMessage());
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
            attempt = WriteInvocation.ofBulk(calls.stream()
                    .map(call -> call.timeout)
                    .max(Comparator.naturalOrder())
                    .orElse(timeout));
        }

        List<byte[]> commands() {
            return calls.stream().map(call -> call.command).toList();
        }

        WriteOptions options() {
            return attempt.options(group, calls.stream().allMatch(call -> call.method.forward()));
        }

        BulkResult<@Nullable Object> decode(BulkResult<byte[]> encoded) {
            attempt.answered();
            List<Callable<@Nullable Object>> outcomes = new ArrayList<>();
            for (int i = 0; i < calls.size(); i++) {
                int position = i;
                outcomes.add(() -> calls.get(position).open(encoded.get(position), encoded.index()));
            }
            return new BulkResult<@Nullable Object>(encoded.index(), outcomes);
        }
    }
}
