package io.muster.service.internal.sql;

import io.muster.ServiceException;
import io.muster.scope.ThreadScope;
import org.jspecify.annotations.Nullable;

/**
 * A refusal that only new code or an operator can end. An attempt that meets one and fails is not counted, and its
 * execution is parked. An upgrade of Muster would otherwise compensate open work.
 */
public final class ParkingCause {
    private static final ThreadScope<ParkingCause> CURRENT = new ThreadScope<>();

    private @Nullable String reason;

    private ParkingCause() {}

    /** Creates the exception of such a refusal, and tells the attempt of the calling thread. */
    public static ServiceException refusal(String code, String text) {
        ServiceException refusal = new ServiceException(code, ServiceException.Reason.MISUSE, text);
        ParkingCause attempt = CURRENT.current();
        if (attempt != null) {
            attempt.reason = refusal.getMessage();
        }
        return refusal;
    }

    /** Runs an attempt. A failure after a refusal becomes {@link SqlSteps.Parked}, whatever the code has thrown. */
    public static <X extends Throwable> SqlSteps.Result watch(ScopedValue.CallableOp<SqlSteps.Result, X> attempt)
            throws X {
        ParkingCause cause = new ParkingCause();
        SqlSteps.Result result = CURRENT.where(cause).call(attempt);
        return result instanceof SqlSteps.Failed && cause.reason != null ? new SqlSteps.Parked(cause.reason) : result;
    }
}
