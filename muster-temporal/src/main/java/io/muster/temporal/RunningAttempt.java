package io.muster.temporal;

import io.muster.Host;
import io.muster.codec.view.Secrets;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Names;
import io.muster.service.internal.stalls.OverloadWait;
import io.muster.service.workflow.internal.ActivityType;
import io.muster.service.workflow.internal.Attempt;
import io.muster.service.workflow.internal.Fault;
import io.muster.service.workflow.internal.Refusals;
import io.muster.service.workflow.internal.WorkflowCatalog;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One attempt while it runs on this node. Its checkpoint travels with the heartbeats, for a repetition after a crash,
 * and with a failure, for the next attempt. This class is thread-safe.
 */
final class RunningAttempt implements Attempt.Checkpoints {
    /** No text begins with this byte, so it tells a checkpoint from the heartbeat that describes a wait. */
    private static final byte MARKER = (byte) 0xc1;

    final Stored.Call call;
    final ActivityType type;
    final boolean sql;
    final OverloadWait overload;
    private final WorkflowCatalog catalog;
    private final Host host;
    private final long begun;
    private volatile @Nullable Bytes checkpoint;
    private volatile boolean givenUp;

    RunningAttempt(
            Stored.Call call, ActivityType type, WorkflowCatalog catalog, Host host, Optional<byte[]> lastHeartbeat) {
        this.call = call;
        this.type = type;
        this.sql = type.runsAsSqlStep();
        this.overload = catalog.monitor().newWait(type, this::givenUp);
        this.catalog = catalog;
        this.host = host;
        this.begun = host.nanoTime();
        this.checkpoint = lastHeartbeat
                .map(RunningAttempt::checkpointIn)
                .orElse(call.inherited().checkpoint());
    }

    /** Returns the checkpoint in the details of a heartbeat, or null. */
    static @Nullable Bytes checkpointIn(byte[] heartbeat) {
        return heartbeat.length > 0 && heartbeat[0] == MARKER
                ? Bytes.of(Arrays.copyOfRange(heartbeat, 1, heartbeat.length))
                : null;
    }

    /** Returns the details of the next heartbeat: the checkpoint if there is one, and otherwise the argument. */
    byte @Nullable [] heartbeat(byte @Nullable [] otherwise) {
        Bytes progress = checkpoint;
        if (progress == null) {
            return otherwise;
        }
        byte[] details = new byte[progress.size() + 1];
        details[0] = MARKER;
        System.arraycopy(progress.array(), 0, details, 1, progress.size());
        return details;
    }

    @Override
    public @Nullable Bytes latest() {
        return checkpoint;
    }

    @Override
    public void store(Bytes progress) {
        if (givenUp) {
            throw Refusals.givenUp();
        }
        checkpoint = progress;
    }

    void giveUp() {
        givenUp = true;
    }

    boolean givenUp() {
        return givenUp;
    }

    Attempt context() {
        return new Attempt(
                call.stepKey(),
                call.attempt(),
                0,
                call.workflowKey(),
                null,
                new Attempt.Environment(catalog, call.inherited().context(), this, overload));
    }

    Duration timeout() {
        return type.timeout(Duration.ofMillis(call.inherited().elapsedMillis()));
    }

    private Optional<Duration> retryAfter(Throwable cause) {
        Duration elapsed = Duration.ofMillis(call.inherited().elapsedMillis()).plusNanos(host.nanoTime() - begun);
        return type.retryAfter(call.used(), elapsed, call.stepKey(), cause);
    }

    void report(Throwable cause) {
        Throwable logged = Secrets.masked(cause, type.secrets(call.arguments()));
        catalog.monitor().attemptFailed(type, context(), logged, retryAfter(cause));
    }

    Bytes success(Bytes value) {
        return Bytes.of(Stored.encode(Stored.Outcome.of(value).repeating(call.recorded())));
    }

    Bytes failure(Throwable cause) {
        long retryAfter = retryAfter(cause).map(Duration::toMillis).orElse(-1L);
        Fault fault = type.fault(cause).masking(type.secrets(call.arguments()));
        return Bytes.of(Stored.encode(new Stored.Outcome(Bytes.EMPTY, fault, retryAfter, call.recorded(), checkpoint)));
    }

    /** Returns the outcome that parks the run. To a worker of the previous release, it is a very long back-off. */
    Bytes parking(String reason) {
        Fault fault = new Fault(Step.PARKED, Names.shown(reason, Fault.TEXT_MAX));
        long back = Duration.ofDays(3650).toMillis();
        return Bytes.of(Stored.encode(new Stored.Outcome(Bytes.EMPTY, fault, back, call.recorded(), checkpoint)));
    }
}
