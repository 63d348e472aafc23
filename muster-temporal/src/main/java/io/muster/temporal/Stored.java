package io.muster.temporal;

import com.google.protobuf.ByteString;
import io.muster.codec.type.Added;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.ServiceCodecs;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.internal.Fault;
import io.muster.service.workflow.internal.RecordedArguments;
import io.muster.service.workflow.internal.WorkflowEngine;
import io.temporal.api.common.v1.Payload;
import io.temporal.api.common.v1.Payloads;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** The values that Temporal stores for Muster, each as one binary payload. The names of components are stored. */
final class Stored {
    /** The memo with the {@link Progress}. */
    static final String PROGRESS = "muster";

    /** The memo with the {@link Changes}. */
    static final String CHANGES = "muster.steps";

    /** The memo with the {@link Told}. */
    static final String TOLD = "muster.told";

    static final String SIGNAL = "muster.signal";
    static final String RESUME = "muster.resume";

    /** The signal for each cancellation after the first. */
    static final String CANCEL = "muster.cancel";

    /** The level of the components that the first released histories lack. */
    static final int EXTENDED = 2;

    /** The level of the secret of a run. It is in the input, because listings show the memo. */
    static final int SECRETS = 3;

    /** The level of the first run of restarted work. */
    static final int FIRST_RUNS = 4;

    private Stored() {}

    /** What stays the same during one run. {@code started} is 0 in the first run, whose own start time applies. */
    record Origin(
            String runId,
            int generation,
            int version,
            Bytes inputHash,
            long started,
            @Added(level = EXTENDED) @Nullable Given storedGiven) {
        Given given() {
            return storedGiven == null ? Given.NONE : storedGiven;
        }

        String firstRunId() {
            return Objects.requireNonNullElse(given().first(), runId);
        }

        String stepKey(int slot) {
            return runId + (generation == 0 ? "" : "." + generation) + ":" + slot;
        }
    }

    /**
     * What a start has asked for. The deadline is a time in milliseconds, or 0. For a restart, {@code first} is the id
     * of the first execution.
     */
    record Given(
            SortedMap<String, String> attributes,
            SortedMap<String, String> context,
            long deadline,
            String firstSignalKey,
            @Added(level = FIRST_RUNS) @Nullable String first) {
        static final Given NONE = new Given(Collections.emptySortedMap(), Collections.emptySortedMap(), 0, "", null);

        @Nullable
        Given stored() {
            return equals(NONE) ? null : this;
        }
    }

    /** What the code has told its callers: its published values, and its latest answers. */
    record Told(SortedMap<String, Bytes> published, List<Answered> answers) {
        static final Told NONE = new Told(Collections.emptySortedMap(), List.of());

        WorkflowEngine.@Nullable Answer answer(String request) {
            return answers.stream()
                    .filter(each -> each.request().equals(request))
                    .map(Answered::answer)
                    .findFirst()
                    .orElse(null);
        }
    }

    record Answered(String request, WorkflowEngine.Answer answer) {}

    /** What an attempt takes over: the time since the first one began, its checkpoint, and the caller's context. */
    record Inherited(long elapsedMillis, @Nullable Bytes checkpoint, SortedMap<String, String> context) {
        static final Inherited NONE = new Inherited(0, null, Collections.emptySortedMap());
    }

    /** The argument of a run, with what the previous run passes on. A child repeats {@code recorded} at its end. */
    record Start(
            Origin origin,
            Bytes input,
            List<Signal> unread,
            List<String> signalKeys,
            boolean cancelRequested,
            @Added(level = EXTENDED) @Nullable RecordedArguments recorded,
            @Added(level = EXTENDED) @Nullable List<Long> nonces,
            @Added(level = EXTENDED) @Nullable Told told,
            @Added(level = SECRETS) @Nullable Bytes secret) {
        Start(Origin origin, Bytes input, @Nullable RecordedArguments recorded, @Nullable Bytes secret) {
            this(origin, input, List.of(), List.of(), false, recorded, null, null, secret);
        }
    }

    /** A signal; {@code key} is the hash of its idempotency key, or empty. One without a key has a random nonce. */
    record Signal(
            String name,
            Bytes value,
            String key,
            @Added(level = EXTENDED) long nonce) {}

    /**
     * The description of a run, which it updates before each wait and at its end. It has the result if the run has
     * completed after a cancellation, because the SDK then closes the run as cancelled and drops the result.
     * {@code compensationsFrom} is the position of the first compensation plus one, or 0.
     */
    record Progress(
            Origin origin,
            WorkflowState state,
            String status,
            String waitingFor,
            String failure,
            boolean cancelRequested,
            int steps,
            long updated,
            @Added(level = EXTENDED) @Nullable Fault fault,
            @Added(level = EXTENDED) @Nullable Bytes result,
            @Added(level = EXTENDED) int compensationsFrom) {
        Progress(Origin origin) {
            this(origin, WorkflowState.RUNNING, "", "", "", false, 0, 0, null, null, 0);
        }
    }

    /** The steps that have changed since the previous update. */
    record Changes(List<HistoryEntry> steps) {}

    /** One attempt at an activity; {@code used} counts the attempts since the start or resumption of its step. */
    record Call(
            String stepKey,
            String workflowKey,
            int attempt,
            int used,
            Bytes arguments,
            @Added(level = EXTENDED) @Nullable RecordedArguments recorded,
            @Added(level = EXTENDED) @Nullable Inherited storedInherited) {
        Inherited inherited() {
            return storedInherited == null ? Inherited.NONE : storedInherited;
        }
    }

    /** Returns the position in the key of an activity or a child. */
    static int slotOf(String stepKey) {
        return Integer.parseInt(stepKey.substring(stepKey.lastIndexOf(':') + 1));
    }

    /** How an attempt, a timer or a child has ended; {@code retryAfter} is -1 if no attempt follows. */
    record Outcome(
            Bytes value,
            @Nullable Fault fault,
            long retryAfter,
            @Added(level = EXTENDED) @Nullable RecordedArguments recorded,
            @Added(level = EXTENDED) @Nullable Bytes checkpoint) {
        static Outcome of(Bytes value) {
            return new Outcome(value, null, -1, null, null);
        }

        static Outcome of(Fault fault) {
            return new Outcome(Bytes.EMPTY, fault, -1, null, null);
        }

        Outcome repeating(@Nullable RecordedArguments arguments) {
            return new Outcome(value, fault, retryAfter, arguments, checkpoint);
        }
    }

    /** Returns the first memo of a run, with a byte array for each field. */
    static Map<String, Object> memo(String name, Origin origin) {
        byte[] progress = encode(new Progress(origin));
        return WorkflowIds.tooLong(name)
                ? Map.of(PROGRESS, progress, WorkflowIds.MEMO, WorkflowIds.bytes(name))
                : Map.of(PROGRESS, progress);
    }

    @SuppressWarnings("unchecked") // a record class is final
    static <T extends Record> byte[] encode(T value) {
        return ServiceCodecs.of((Class<T>) value.getClass()).encode(value);
    }

    static <T> T decode(Class<T> type, byte[] bytes) {
        return Objects.requireNonNull(ServiceCodecs.of(type).decode(bytes));
    }

    static <T> T decode(Class<T> type, Payload payload) {
        return decode(type, payload.getData().toByteArray());
    }

    static Payload payload(byte[] value) {
        return Payload.newBuilder()
                .putMetadata("encoding", ByteString.copyFromUtf8("binary/plain"))
                .setData(ByteString.copyFrom(value))
                .build();
    }

    static Payloads payloads(Record value) {
        return Payloads.newBuilder().addPayloads(payload(encode(value))).build();
    }
}
