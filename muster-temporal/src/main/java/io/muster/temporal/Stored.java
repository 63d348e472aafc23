package io.muster.temporal;

import com.google.protobuf.ByteString;
import io.muster.codec.Added;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.ServiceCodecs;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.internal.Fault;
import io.muster.service.workflow.internal.RecordedArguments;
import io.temporal.api.common.v1.Payload;
import io.temporal.api.common.v1.Payloads;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The values that Temporal stores for Muster, each as one binary payload. The names of components are stored. */
final class Stored {
    /** The memo with the {@link Progress}. */
    static final String PROGRESS = "muster";

    /** The memo with the {@link Changes}. */
    static final String CHANGES = "muster.steps";

    static final String SIGNAL = "muster.signal";
    static final String RESUME = "muster.resume";

    /** The signal for each cancellation after the first. */
    static final String CANCEL = "muster.cancel";

    private Stored() {}

    /** What stays the same during one run. {@code started} is 0 in the first run, whose own start time applies. */
    record Origin(String runId, int generation, int version, Bytes inputHash, long started) {
        String stepKey(int slot) {
            return runId + (generation == 0 ? "" : "." + generation) + ":" + slot;
        }
    }

    /** The argument of a run, with what the previous run passes on. A child repeats {@code recorded} at its end. */
    record Start(
            Origin origin,
            Bytes input,
            List<Signal> unread,
            List<String> signalKeys,
            boolean cancelRequested,
            @Added(level = 2) @Nullable RecordedArguments recorded,
            @Added(level = 2) @Nullable List<Long> nonces) {
        Start(Origin origin, Bytes input, @Nullable RecordedArguments recorded) {
            this(origin, input, List.of(), List.of(), false, recorded, null);
        }
    }

    /** A signal; {@code key} is the hash of its idempotency key, or empty. One without a key has a random nonce. */
    record Signal(
            String name,
            Bytes value,
            String key,
            @Added(level = 2) long nonce) {}

    /**
     * The description of a run, which it updates before each wait and at its end. It has the result if the run has
     * completed after a cancellation, because the SDK then closes the run as cancelled and drops the result.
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
            @Added(level = 2) @Nullable Fault fault,
            @Added(level = 2) @Nullable Bytes result) {
        Progress(Origin origin) {
            this(origin, WorkflowState.RUNNING, "", "", "", false, 0, 0, null, null);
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
            @Added(level = 2) @Nullable RecordedArguments recorded) {}

    /** How an attempt, a timer or a child has ended; {@code retryAfter} is -1 if no attempt follows. */
    record Outcome(
            Bytes value,
            @Nullable Fault fault,
            long retryAfter,
            @Added(level = 2) @Nullable RecordedArguments recorded) {
        static Outcome of(Bytes value) {
            return new Outcome(value, null, -1, null);
        }

        static Outcome of(Fault fault) {
            return new Outcome(Bytes.EMPTY, fault, -1, null);
        }

        Outcome repeating(@Nullable RecordedArguments arguments) {
            return new Outcome(value, fault, retryAfter, arguments);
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
