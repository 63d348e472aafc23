package io.muster.service.workflow.internal.journal.state;

import io.muster.codec.type.Added;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.EventPosition;
import io.muster.service.internal.Levels;
import io.muster.service.internal.Names;
import io.muster.service.queue.internal.Admission;
import io.muster.service.queue.internal.Claim;
import io.muster.service.queue.internal.Grant;
import io.muster.service.queue.internal.TicketId;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.internal.Fault;
import io.muster.service.workflow.internal.RecordedArguments;
import io.muster.service.workflow.internal.StoredStart;
import io.muster.service.workflow.internal.WorkflowEngine;
import java.util.List;
import java.util.SortedMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The commands of the workflow part of a shard. Times are in milliseconds. */
public sealed interface JournalCommand {
    /** Starts an execution, unless its key is taken. Only apply sets {@code first}, which is that of {@link Origin}. */
    record Start(
            RunKey key,
            Origin.Spec spec,
            long inputHash,
            Origin.@Nullable Parent parent,

            @Added(level = Levels.JOBS_AND_RETRIES) @Nullable
            Launch launch,

            @Added(level = Levels.FIRST_RUNS) @Nullable UUID first)
            implements JournalCommand {
        /** Creates the start of new work. */
        public Start(
                RunKey key, Origin.Spec spec, long inputHash, Origin.@Nullable Parent parent, @Nullable Launch launch) {
            this(key, spec, inputHash, parent, launch, null);
        }

        /** Returns this start as the continuation of an execution's work. */
        Start continuing(Origin earlier, int level) {
            return new Start(key, spec, inputHash, parent, launch, earlier.firstOfNext(level));
        }

        boolean moves() {
            return launch != null && launch.moves();
        }

        /** Returns the command of a start. */
        public static Start of(RunKey key, StoredStart start, @Nullable Launch launch) {
            long hash = Bytes.hash64(start.input().array());
            return new Start(
                    key,
                    new Origin.Spec(start.version(), start.retention(), start.input(), start.keyWindow()),
                    hash,
                    null,
                    launch);
        }
    }

    /**
     * The options of a start.
     *
     * @param given what the execution keeps
     * @param delay the time before its code begins
     * @param timeLimit the time from then to its deadline, or 0
     * @param ifClosed what happens to a closed execution with its key
     * @param signal its first signal, or null
     * @param notBefore the time at which its code begins, or 0
     * @param moves whether it also replaces an open job, as soon as no attempt of that job runs
     */
    record Launch(
            Extras.Given given,
            long delay,
            long timeLimit,
            StartOptions.IfClosed ifClosed,
            JournalTables.@Nullable Signal signal,
            @Added(level = Levels.JOBS_AND_RETRIES) long notBefore,
            @Added(level = Levels.MOVED_JOBS) boolean moves) {
        private static final Launch PLAIN = of(Extras.Given.NONE);

        /** Returns these options for the start that reschedules a job. */
        public Launch moving() {
            return new Launch(given, delay, timeLimit, ifClosed, signal, notBefore, true);
        }

        /** Returns the time at which the code begins, if the start is applied at the time {@code now}. */
        long beginsAt(long now) {
            return Math.max(now + delay, notBefore);
        }

        /** Returns options that only carry {@code given}: no delay, time limit or signal. */
        public static Launch of(Extras.Given given) {
            return new Launch(given, 0, 0, StartOptions.IfClosed.KEEP, null, 0, false);
        }

        /**
         * Returns the stored form of the options of a start, or null if it has none.
         *
         * @param home the number of the home shard of its queue
         */
        public static @Nullable Launch of(
                StoredStart start, int home, WorkflowEngine.@Nullable Message signal, @Nullable ScheduleRef schedule) {
            StoredStart.Options options = start.options();
            boolean queued = !options.queue().isEmpty();
            Claim claim = new Claim(options.queue(), queued ? home : 0, options.queueKey(), options.priority());
            Admission.Scope scope =
                    start.job() ? Admission.Scope.JOB : queued ? Admission.Scope.EXECUTION : Admission.Scope.INHERITED;
            boolean needed = start.job() || queued || !claim.key().isEmpty() || claim.priority() != 0;
            Launch launch = new Launch(
                    new Extras.Given(
                            options.attributes(),
                            start.context(),
                            options.deadline(),
                            signal == null ? "" : signal.idempotencyKey(),
                            needed ? new Admission(claim, scope, queued ? start.order() : 0) : null,
                            schedule),
                    options.delay(),
                    options.timeLimit(),
                    options.ifClosed(),
                    signal == null ? null : new JournalTables.Signal(signal.name(), signal.value()),
                    options.startAt(),
                    false);
            return launch.equals(PLAIN) ? null : launch;
        }
    }

    /** Starts many executions. The reply has the outcome of each. */
    @Added(level = Levels.JOBS_AND_RETRIES)
    record StartAll(List<Start> starts) implements JournalCommand {}

    /** Carries out those starts of a channel that this shard has not received. The shard group has {@code shards}. */
    @Added(level = Levels.WORK_FROM_WRITES)
    record StartOnce(String channel, int shards, List<Requested> starts) implements JournalCommand {}

    /**
     * A start that a write has requested.
     *
     * @param start null if an external engine has carried it out
     * @param refusal why an external engine has refused it, or null
     */
    record Requested(
            Bytes position,
            UUID runId,
            @Nullable Start start,
            @Nullable String refusal,
            @Added(level = Levels.RETURNING_GROUPS) long time,
            @Added(level = Levels.RETURNING_GROUPS) long reached) {
        /** Creates the start at a position. */
        public static Requested at(
                EventPosition position, UUID runId, @Nullable Start start, @Nullable String refusal) {
            return new Requested(
                    position.with(0, 0).encode(), runId, start, refusal, position.time(), position.reached());
        }

        EventPosition positionAt(int level) {
            EventPosition untimed = EventPosition.decode(position);
            return level >= Levels.RETURNING_GROUPS ? untimed.with(time, reached) : untimed;
        }
    }

    /** Brings permits from the home shard of a queue. */
    @Added(level = Levels.JOBS_AND_RETRIES)
    record Granted(int home, List<Grant> grants) implements JournalCommand {}

    /** Reports that the holder of a permit from a rate-limited queue has begun its work. */
    @Added(level = Levels.JOBS_AND_RETRIES)
    record Begun(TicketId ticket) implements JournalCommand {}

    /** Adds a signal whose sender waits for an answer, once for each id. */
    @Added(level = Levels.JOBS_AND_RETRIES)
    record Request(RunKey key, String id, String name, Bytes value) implements JournalCommand {}

    /** Continues a failed or parked execution from a position, or from its failed step if that is -1. */
    @Added(level = Levels.JOBS_AND_RETRIES)
    record Retry(RunKey key, int slot) implements JournalCommand {}

    /** Like a retry from a position, but all steps from there on get new idempotency keys. */
    @Added(level = Levels.EVICTION)
    record RetryAnew(RunKey key, int slot) implements JournalCommand {}

    /**
     * Stores the undone steps and the retry point of an execution that closed below command level 4. It has no effect
     * if the execution has changed since the log time {@code updated}.
     */
    @Added(level = Levels.EVICTION)
    record Explain(RunKey key, long updated, Extras.Compensations compensations, Extras.@Nullable RetryPoint retryPoint)
            implements JournalCommand {}

    /** Continues a child that has not completed, for its retried parent. The child then reports its end. */
    @Added(level = Levels.EVICTION)
    record ContinueChild(RunKey key, Origin.Parent parent, Bytes input, long inputHash) implements JournalCommand {}

    /** Tells a retried or restarted execution that its schedule lets it run. It applies only in {@code round}. */
    @Added(level = Levels.EVICTION)
    record Turn(RunKey key, int round, ScheduleRef schedule) implements JournalCommand {}

    /** Cancels an execution, unless it has had a cancellation and is not parked. */
    @Added(level = Levels.EVICTION)
    record CancelOnce(RunKey key) implements JournalCommand {}

    /** Runs an execution again from the top, with another version unless that is 0. */
    @Added(level = Levels.JOBS_AND_RETRIES)
    record Restart(RunKey key, int version) implements JournalCommand {}

    /** Deletes a closed execution. */
    @Added(level = Levels.JOBS_AND_RETRIES)
    record Delete(RunKey key) implements JournalCommand {}

    /** Removes rows from the list of losses. */
    @Added(level = Levels.TIME_OF_DAY)
    record Dismiss(List<LossTable.Key> losses) implements JournalCommand {}

    /** Reports fields that no node may show. */
    @Added(level = Levels.JOBS_AND_RETRIES)
    record Mask(List<String> fields) implements JournalCommand {}

    /** Adds a signal. */
    record Signal(RunKey key, String name, Bytes value) implements JournalCommand {}

    /** Requests a cancellation. */
    record Cancel(RunKey key) implements JournalCommand {}

    /** Closes an execution without running its code. */
    record Terminate(RunKey key, String reason) implements JournalCommand {}

    /** Replays a parked execution. */
    record Resume(RunKey key) implements JournalCommand {}

    /** Drops the journals of closed executions, in the order of their expiry, until some bytes are free. */
    record Trim(long bytes) implements JournalCommand {}

    /** Sets how many bytes of closed executions do not count against the shard's limit. */
    record Allow(long bytes) implements JournalCommand {}

    /** Reports the end of a child to its parent's shard. */
    record ChildEnded(
            long serial,
            int slot,
            Bytes result,
            @Nullable Fault fault,

            @Added(level = Levels.JOBS_AND_RETRIES) @Nullable
            Child child)
            implements JournalCommand {}

    /** Identifies a child to its parent. After a recovery, the parent may have another step in that position. */
    record Child(String type, long inputHash, int round) {}

    /** Looks for a child after a recovery. The parent is told of its end, at once if it is closed or lost. */
    @Added(level = Levels.JOBS_AND_RETRIES)
    record FindChild(RunKey key, Origin.Parent parent, long inputHash, boolean cancelled) implements JournalCommand {}

    /** Records the progress of a run for the leader that replays it. {@code status} is null if it has not changed. */
    record Advance(
            long serial,
            @Nullable String status,
            Progress progress,
            @Added(level = Levels.JOBS_AND_RETRIES) boolean compensating,

            @Added(level = Levels.JOBS_AND_RETRIES) @Nullable
            Remarks remarks,

            @Added(level = Levels.PURE_STEPS) @Nullable PureSteps before)
            implements JournalCommand {}

    /** What the code has done besides its step: the newly published values, and what a retry must know. */
    record Remarks(
            SortedMap<String, Bytes> published,
            Extras.@Nullable Compensations compensations,
            Extras.@Nullable RetryPoint retryPoint) {}

    /** The uncommitted results of pure steps that precede a command, and the round in which the code used them. */
    record PureSteps(int round, List<Attempted> steps) {}

    /** How long an attempt has taken, and where. */
    record Timing(long millis, String node) {}

    /** The change that an {@code Advance} command records for a run. */
    sealed interface Progress {
        /** Returns this progress without the details that command level 1 does not store, such as stack traces. */
        default Progress withoutDetails() {
            return this;
        }

        /** Returns a form whose text fits the smallest {@code muster.limits.command-size}. */
        default Progress shortened() {
            return switch (withoutDetails()) {
                case Park park -> new Park(Names.shown(park.reason(), 150), park.retry(), null);
                case Note note -> new Note(Names.shown(note.stall(), 150));
                case End end ->
                    new End(
                            end.state(),
                            end.result(),
                            Names.shown(end.failure(), 150),
                            null,
                            end.rejected(),
                            end.then());
                case Attempted attempt
                when attempt.fault() != null ->
                    new Attempted(
                            attempt.slot(),
                            attempt.name(),
                            attempt.attempt(),
                            attempt.result(),
                            new Fault(
                                    attempt.fault().type(),
                                    Names.shown(attempt.fault().message(), 100)),
                            attempt.retryAfter(),
                            null,
                            null);
                case Progress other -> other;
            };
        }
    }

    /** The outcome of an attempt at an activity; {@code retryAfter} is -1 if no attempt follows. */
    record Attempted(
            int slot,
            String name,
            int attempt,
            Bytes result,
            @Nullable Fault fault,
            long retryAfter,

            @Added(level = Levels.JOBS_AND_RETRIES) @Nullable
            RecordedArguments arguments,

            @Added(level = Levels.JOBS_AND_RETRIES) @Nullable
            Timing timing)
            implements Progress {

        @Override
        public Progress withoutDetails() {
            return new Attempted(
                    slot, name, attempt, result, fault == null ? null : fault.withoutDetails(), retryAfter, null, null);
        }
    }

    /** Lets the next attempt at an activity wait for a permit of a queue. */
    @Added(level = Levels.JOBS_AND_RETRIES)
    record Enqueue(int slot, String name, String queue, RecordedArguments arguments) implements Progress {
        @Override
        public Progress withoutDetails() {
            return new Enqueue(slot, name, queue, arguments.withoutValue());
        }
    }

    /** Repeats a step that a retry has removed from the journal. {@code input} is a child's input, or empty. */
    @Added(level = Levels.EVICTION)
    record Repeat(int slot, FormerSteps.Id former, RecordedArguments arguments, Bytes input) implements Progress {
        @Override
        public Progress withoutDetails() {
            return new Repeat(slot, former, arguments.withoutValue(), input);
        }
    }

    /** Gives up the permits of activities that this leader cannot run. */
    @Added(level = Levels.JOBS_AND_RETRIES)
    record LeaveQueues() implements Progress {}

    /** Ends a timer or the retries of an activity, or asks a child to cancel. */
    @Added(level = Levels.JOBS_AND_RETRIES)
    record Withdraw(int slot) implements Progress {}

    /** Fails a wait whose signal has another type than the code expects. */
    @Added(level = Levels.JOBS_AND_RETRIES)
    record SetAside(int slot, String reason) implements Progress {}

    /** Gives up the open steps of a cancelled run whose code has stopped before the call number {@code from}. */
    @Added(level = Levels.JOBS_AND_RETRIES)
    record CancelParked(int from) implements Progress {}

    /** Adds a timer, a wait for a signal or for any step, or a cancellation; {@code limit} is -1 for none. */
    record Schedule(
            int slot,
            HistoryEntry.Kind kind,
            String name,
            Bytes value,
            long limit,
            @Nullable Wait then) implements Progress {}

    /** Starts a child. */
    record StartChild(
            int slot,
            String type,
            Origin.Spec spec,

            @Added(level = Levels.JOBS_AND_RETRIES) @Nullable
            RecordedArguments arguments,

            @Added(level = Levels.JOBS_AND_RETRIES) @Nullable
            String queue)
            implements Progress {
        @Override
        public Progress withoutDetails() {
            return new StartChild(slot, type, spec, null, queue);
        }
    }

    /** The code waits for a step; {@code busy} tells that activities run meanwhile. */
    record Wait(int slot, Execution.Mode mode, boolean busy) implements Progress {}

    /** Records why the run makes no progress. With an empty text, the command only carries the status text. */
    record Note(String stall) implements Progress {}

    /**
     * Like {@code Note}, for an attempt that waits for a permit. Unlike a note, it does not mark the run as having run
     * under this leader without crashing the JVM.
     */
    @Added(level = Levels.JOBS_AND_RETRIES)
    record Queued(String stall) implements Progress {}

    /** Parks the run; {@code retry} is the step that a resumption tries again, or -1. */
    record Park(
            String reason,
            int retry,

            @Added(level = Levels.JOBS_AND_RETRIES) @Nullable
            Fault fault) implements Progress {
        @Override
        public Progress withoutDetails() {
            return new Park(reason, retry, null);
        }
    }

    /** Stores the progress of a running attempt. */
    @Added(level = Levels.JOBS_AND_RETRIES)
    record Heartbeat(int slot, String name, int attempt, Bytes value, Timing timing) implements Progress {}

    /** Answers a request, unless it has an answer. */
    @Added(level = Levels.JOBS_AND_RETRIES)
    record Answer(String request, WorkflowEngine.Answer answer) implements Progress {}

    /** Changes nothing, and only carries the status and the remarks. */
    @Added(level = Levels.JOBS_AND_RETRIES)
    record Unchanged() implements Progress {}

    /** The job that a failed one enqueues. Apply adds the key, the argument and the context. */
    record FailureJob(
            String type, Origin.Spec spec, @Nullable Admission admission) {}

    /**
     * Closes the execution.
     *
     * @param rejected whether its own code has thrown a {@code WorkflowFailure}
     * @param then the job that this entry enqueues, or null
     */
    record End(
            WorkflowState state,
            Bytes result,
            String failure,

            @Added(level = Levels.JOBS_AND_RETRIES) @Nullable
            Fault fault,

            @Added(level = Levels.TIME_OF_DAY) boolean rejected,
            @Added(level = Levels.FAILURE_JOBS) @Nullable FailureJob then)
            implements Progress {

        @Override
        public Progress withoutDetails() {
            return new End(state, result, failure, null, rejected, then);
        }
    }

    /** Ends the run, and begins a new one. */
    record Continue(Origin.Spec spec) implements Progress {}
}
