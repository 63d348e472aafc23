package io.muster.service.internal.sql;

import io.muster.codes.ServiceCodes;
import io.muster.service.internal.StartGuard;

/**
 * Refuses to start work inside a transaction or an SQL step. Such work would begin before the commit, and also run
 * after a rollback. An application without a database has no outbox, and is not refused.
 */
public record TransactionGuard(Database database) implements StartGuard {
    /** The call that stands for a write of a bean which starts work. */
    public static final String WRITE = "write";

    /** The call that stands for a tell which is not persisted. */
    public static final String BEST_EFFORT_TELL = "best-effort tell";

    @Override
    public void check(String call, String shown) {
        if (!database.exists()) {
            return;
        }
        boolean inStep = CurrentTransaction.isInStep();
        if (inStep || database.inTransaction()) {
            throw ParkingCause.refusal(
                    ServiceCodes.CALL_IN_TRANSACTION,
                    shown + " has started no work, because it was called inside "
                            + (inStep ? "an SQL step" : "a transaction")
                            + ", whose rollback would not undo that work. Inject io.muster.service.outbox.Outbox, and "
                            + remedy(call, inStep ? "outbox.on(step.connection())" : "it"));
        }
    }

    /** Returns what to do with an outbox in place of a call. */
    public static String remedy(String call, String outbox) {
        return switch (call) {
            case "enqueue", "start", "signal", "tell", "publish" -> "call " + call + " on " + outbox;
            case "execute" -> remedy("start", outbox);
            case "publishAll" -> remedy("publish", outbox);
            case "tellAll" -> remedy("tell", outbox);
            case BEST_EFFORT_TELL -> remedy("tell", outbox) + ", after adding persisted = true to the method";
            case WRITE -> "enqueue the write through " + outbox + ", after adding @Job to the write";
            default -> "enqueue through " + outbox + " a job that calls " + call;
        };
    }
}
