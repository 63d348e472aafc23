package io.muster.node.client;

import io.muster.CommandResult;
import io.muster.CommandTimeoutException;
import io.muster.IdempotencyConflictException;
import io.muster.MusterException;
import io.muster.Outcome;
import io.muster.WriteOptions;
import io.muster.scope.WriteWait;
import io.muster.status.RefusalKind;
import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Sends a blocking write again for as long as its {@link WriteWait} allows.
 *
 * <p>Between two sends the write holds no slot, and delays no other write of its node. It keeps its command id once it
 * may be in a log, so it is applied at most once.
 */
final class WriteResender {
    /**
     * Overload also causes timeouts, as when the leader changes while a write waits. If several follow each other
     * without a refusal, the cause is another.
     */
    private static final int TIMEOUTS_MAX = 3;

    private final WriteWait wait;
    private WriteOptions options;
    private @Nullable CommandTimeoutException unknown;
    private int timeouts;

    private WriteResender(WriteWait wait, WriteOptions options) {
        this.wait = wait;
        this.options = options;
    }

    /** Makes a write, which is sent only once if this thread has no wait. */
    static CommandResult send(WriteOptions options, Function<WriteOptions, CommandResult> write) {
        WriteWait wait = WriteWait.current();
        if (wait == null) {
            return write.apply(options);
        }
        CommandResult result = null;
        wait.begin();
        try {
            result = new WriteResender(wait, options).repeat(write);
            return result;
        } finally {
            wait.end(result != null);
        }
    }

    private CommandResult repeat(Function<WriteOptions, CommandResult> write) {
        while (true) {
            try {
                return write.apply(options);
            } catch (MusterException e) {
                if (!prepareNext(e)) {
                    throw outcome(e);
                }
            }
        }
    }

    private boolean prepareNext(MusterException failure) {
        if (failure instanceof CommandTimeoutException late) {
            unknown = late;
            options = options.withCommandId(late.commandId().orElseThrow());
            return ++timeouts < TIMEOUTS_MAX && !wait.isOver();
        }
        timeouts = 0;
        RefusalKind kind = RefusalKind.of(failure);
        return kind.isLoadOrHeap()
                && wait.pause(
                        failure.getMessage(),
                        kind == RefusalKind.HEAP,
                        failure.retryAfter().orElse(Duration.ZERO));
    }

    /** A refusal says nothing about an earlier send. A conflict does, because every send has the same command. */
    private MusterException outcome(MusterException last) {
        if (unknown == null || last.outcome() != Outcome.DEFINITE || last instanceof IdempotencyConflictException) {
            return last;
        }
        unknown.addSuppressed(last);
        return unknown;
    }
}
