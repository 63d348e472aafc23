package io.muster.cdi.service;

import io.muster.AlreadyAppliedException;
import io.muster.MusterException;
import io.muster.Outcome;
import io.muster.codes.ServiceCodes;
import io.muster.options.OptionScope;
import io.muster.service.Services;
import io.muster.service.internal.LogClock;
import io.muster.service.internal.sql.ParkingCause;
import io.muster.service.workflow.ActivityContext;
import io.muster.service.workflow.internal.ActivityType;
import io.muster.service.workflow.internal.CurrentActivity;
import io.muster.service.workflow.internal.StalledAttempt;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The body of a job whose method is a write. All its attempts share an idempotency key, so the write is applied once.
 *
 * <p>The key expires. The job's checkpoint therefore records since when the write may have been applied, and a job that
 * is in doubt for half of the key's lifetime is parked.
 */
record WriteJob(Services services, ActivityType.Body write) implements ActivityType.Body {
    private static final long NOT_SENT = 0;
    private static final String REMEDY =
            ". Look at the bean, and terminate the job. Restart it if its change is missing";

    @Override
    public @Nullable Object call(@Nullable Object[] arguments) throws Exception {
        ActivityContext job = CurrentActivity.INSTANCE;
        long now = LogClock.now(services.node().host()).toEpochMilli();
        long sentAt = job.checkpoint(Long.class).orElse(NOT_SENT);
        Duration window = services.node().config().sessions().idempotencyWindow();
        if (sentAt == NOT_SENT) {
            job.heartbeat(now);
        } else if (now - sentAt > window.toMillis() / 2) {
            throw ParkingCause.refusal(
                    ServiceCodes.WRITE_JOB_IN_DOUBT,
                    "the write may have been applied more than half of muster.idempotency.window ago" + REMEDY);
        }
        // The arguments may be encoded differently after a deployment. An interceptor may write too, without the key.
        String key = "muster-job:" + UUID.nameUUIDFromBytes(job.key().getBytes(StandardCharsets.UTF_8));
        var options = new OptionScope.Options(key, null, null, null, null, true, OptionScope.Coverage.FIRST_CALL);
        try {
            return OptionScope.<@Nullable Object, Exception>call(OptionScope.of(options), () -> write.call(arguments));
        } catch (AlreadyAppliedException e) {
            throw ParkingCause.refusal(
                    ServiceCodes.WRITE_JOB_IN_DOUBT, "the write has run, but may have thrown an exception" + REMEDY);
        } catch (MusterException e) {
            if (e.outcome() == Outcome.APPLIED || !(e.retryable() || e.outcome() == Outcome.UNKNOWN)) {
                throw e;
            }
            if (sentAt == NOT_SENT && e.outcome() == Outcome.DEFINITE) {
                job.heartbeat(NOT_SENT);
            }
            throw new StalledAttempt(e);
        }
    }
}
