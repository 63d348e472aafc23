package io.muster.service.workflow.internal.journal.state;

import io.muster.codec.type.Added;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Levels;
import io.muster.service.sharding.internal.PartContext;
import io.muster.service.sharding.internal.ShardId;
import io.muster.service.workflow.internal.RunRandom;
import io.muster.service.workflow.internal.Steps;
import io.muster.service.workflow.internal.StoredStart;
import io.muster.service.workflow.internal.WorkflowType;
import java.time.Instant;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * What stays the same during one run of an execution.
 *
 * @param serial the number of the run in its shard; commands and steps name the run by it
 * @param runId the id of the execution
 * @param generation how often the execution has continued as new
 * @param spec the version, retention and input
 * @param inputHash the first 64 bits of the SHA-256 of the first input
 * @param started the time of day at which the execution began
 * @param begun the time of day at which this run began
 * @param token the shard's token at that time
 * @param parent the step that awaits this execution, or null
 * @param secret the key of its random values; null for a job, and for a run that began below command level 7
 * @param first the id of the first execution of the work that this one continues after a restart, a move or a merged
 *     refresh; null if it is the first
 */
public record Origin(
        long serial,
        UUID runId,
        int generation,
        Spec spec,
        long inputHash,
        long started,
        long begun,
        long token,
        @Nullable Parent parent,
        @Added(level = Levels.RUN_SECRETS) @Nullable Bytes secret,
        @Added(level = Levels.FIRST_RUNS) @Nullable UUID first) {
    /** What the caller of a start specifies. The times are in milliseconds, as in {@link StoredStart}. */
    public record Spec(
            int version,
            long retention,
            Bytes input,
            @Added(level = Levels.EVICTION) long keyWindow) {
        /** Creates a specification whose key is taken for the retention. */
        public Spec(int version, long retention, Bytes input) {
            this(version, retention, input, 0);
        }

        /**
         * Returns this as a shard may store it: without {@code keyWindow} below {@link Levels#EVICTION}, where a member
         * may drop it.
         */
        Spec atLevel(int level) {
            return level >= Levels.EVICTION ? this : new Spec(version, retention, input);
        }

        /** Returns a specification with the given input and the version, retention and key window of a workflow. */
        public static Spec of(WorkflowType type, Bytes input) {
            return new Spec(type.options().version(), type.options().retention().toMillis(), input, type.keyWindow());
        }
    }

    /** The step that awaits a child. */
    public record Parent(
            ShardId shard,
            long serial,
            int slot,
            @Added(level = Levels.JOBS_AND_RETRIES) int round) {}

    /** Returns the secret of a new run. It derives from the id, so a child draws the same values after a restore. */
    static @Nullable Bytes secretOf(UUID runId, Extras.Given given, PartContext<?> context) {
        return given.isJob() ? null : RunRandom.secret(context.secret(), runId.toString());
    }

    /** Returns the id that all executions of this work share. */
    public UUID firstRunId() {
        return first == null ? runId : first;
    }

    /** Returns the {@code first} of an execution that continues this one, at a command level. */
    @Nullable
    UUID firstOfNext(int level) {
        return level >= Levels.FIRST_RUNS ? firstRunId() : null;
    }

    /** Returns the text that the keys of all steps of this run begin with. */
    String runName() {
        return generation == 0 ? runId.toString() : runId + "." + generation;
    }

    /** Returns the idempotency key of an activity, or the key of a child. {@code round} counts earlier retries. */
    public String stepKey(int slot, int round) {
        return runName() + ":" + slot + (round == 0 ? "" : "r" + round);
    }

    Origin withBegun(long time) {
        return new Origin(serial, runId, generation, spec, inputHash, started, time, token, parent, secret, first);
    }

    Origin withParent(Parent next) {
        return new Origin(serial, runId, generation, spec, inputHash, started, begun, token, next, secret, first);
    }

    /** Returns this run with the input that its parent passes now. */
    Origin withOtherInput(Bytes input, long hash) {
        Spec next = new Spec(spec.version(), spec.retention(), input, spec.keyWindow());
        return new Origin(serial, runId, generation, next, hash, started, begun, token, parent, secret, first);
    }

    Origin withInput(Bytes input, @Nullable Parent next) {
        if (input.size() == 0 && spec.input().size() == 0 && next == null && parent == null) {
            return this;
        }
        Spec kept = new Spec(spec.version(), spec.retention(), input, spec.keyWindow());
        return new Origin(serial, runId, generation, kept, inputHash, started, begun, token, next, secret, first);
    }

    /** Returns the run as its code sees it. */
    public Steps.Run run(RunKey key) {
        long seed = runId.getMostSignificantBits() * 31 + runId.getLeastSignificantBits() + generation;
        return new Steps.Run(
                key.key(),
                runId.toString(),
                spec.version(),
                seed * 0x9E3779B97F4A7C15L,
                secret,
                Instant.ofEpochMilli(begun));
    }
}
