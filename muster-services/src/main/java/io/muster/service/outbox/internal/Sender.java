package io.muster.service.outbox.internal;

import io.muster.AlreadyAppliedException;
import io.muster.CommandRejectedException;
import io.muster.IdempotencyConflictException;
import io.muster.MusterException;
import io.muster.Outcome;
import io.muster.ServiceException;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codes.ServiceCodes;
import io.muster.scope.OwnKeys;
import io.muster.service.internal.UserFailures;
import io.muster.service.workflow.internal.Starts;
import io.muster.service.workflow.internal.WorkflowClient;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Makes one attempt at the effect of a row, and classifies the outcome. This class is thread-safe. */
record Sender(Clients clients, OutboxTable table, KeyReleases releases) {
    /** The error codes that concern the configuration of one node. They are not final: another node may succeed. */
    private static final Set<String> FAULTS_OF_A_NODE =
            Set.of(ServiceCodes.NOT_ENABLED, ServiceCodes.OTHER_SHARD_COUNT, ServiceCodes.NO_SUCH_SHARD_GROUP);

    /** How an attempt has ended. */
    enum Verdict {
        DONE,

        /** The attempt had no effect, and a later one can succeed. */
        LATER,

        /** Like {@link #LATER}, but the next attempt needs a new idempotency key: the cluster keeps the refusal. */
        KEY_SPENT,

        /** The attempt may have had its effect. */
        UNKNOWN,

        /** Every repetition would fail in the same way. */
        REFUSED
    }

    /** The outcome of an attempt, with the execution that it has created, if any. */
    record Result(Verdict verdict, String reason, Starts.@Nullable Created created) {
        static final Result DONE = new Result(Verdict.DONE, "");

        Result(Verdict verdict, String reason) {
            this(verdict, reason, null);
        }
    }

    Result send(Row row) {
        try {
            RowAction action =
                    Objects.requireNonNull(RowAction.CODEC.decode(row.payload().array()));
            return OwnKeys.use(() -> apply(action, row));
        } catch (AlreadyAppliedException e) {
            // A key can have shrunk if an older version or the application itself has stored it.
            return Result.DONE;
        } catch (MalformedValueException e) {
            return new Result(
                    Verdict.REFUSED,
                    ServiceCodes.ROW_UNREADABLE
                            + " this version of Muster cannot decode the row: retry it when all nodes run the"
                            + " version that has written it");
        } catch (MusterException e) {
            Verdict temporary = e.outcome() == Outcome.DEFINITE ? Verdict.LATER : Verdict.UNKNOWN;
            return new Result(isFinal(e) ? Verdict.REFUSED : temporary, e.getMessage());
        } catch (RuntimeException e) {
            return new Result(Verdict.UNKNOWN, UserFailures.describe(e));
        }
    }

    private static boolean isFinal(MusterException e) {
        return e instanceof ServiceException
                ? !e.retryable() && !FAULTS_OF_A_NODE.contains(e.code())
                : e instanceof CommandRejectedException || e instanceof IdempotencyConflictException;
    }

    private Result apply(RowAction effect, Row row) {
        String once = row.idempotencyKey();
        switch (effect) {
            case RowAction.Start it -> {
                Starts starts = workflows().starts();
                if (starts.mayReleaseKey(it.start()) && releases.mayRepeatDeleted(row, it)) {
                    return new Result(
                            Verdict.REFUSED,
                            ServiceCodes.ROW_IN_DOUBT
                                    + " an execution with this key was deleted, and this row may have started it"
                                    + " before the database was restored: drop the row if so, and otherwise retry it");
                }
                return new Result(Verdict.DONE, "", starts.start(it.start(), it.key(), once));
            }
            case RowAction.Tell it -> clients.entities().get().deliver(it.tell(), once);
            case RowAction.Signal it -> {
                return signal(it, row);
            }
            case RowAction.Publish it -> {
                return clients.topics()
                        .get()
                        .publish(it.message(), once)
                        .map(full -> new Result(Verdict.KEY_SPENT, full))
                        .orElse(Result.DONE);
            }
        }
        return Result.DONE;
    }

    private WorkflowClient workflows() {
        return clients.workflows().get().workflows();
    }

    /**
     * Sends a signal. If the execution does not exist and its start is still in the outbox, the signal waits. That
     * happens if the start is a dead letter, or if the two transactions have overlapped.
     */
    private Result signal(RowAction.Signal signal, Row row) {
        Runnable send = () -> workflows()
                .deliverSignal(signal.type(), signal.key(), signal.name(), signal.value(), row.idempotencyKey());
        try {
            send.run();
        } catch (ServiceException e) {
            if (e.reason() != ServiceException.Reason.NOT_FOUND) {
                throw e;
            }
            Optional<RowId> start = table.firstStart(signal.target(), row.id().batch());
            if (start.isPresent()) {
                boolean later = start.get().batch().compareTo(row.id().batch()) > 0;
                return new Result(
                        Verdict.LATER,
                        later ? TargetOrder.LATER_START : "the start of its execution is still in the outbox");
            }
            // Send again, because the start may have been relayed since the first send.
            send.run();
        }
        return Result.DONE;
    }
}
