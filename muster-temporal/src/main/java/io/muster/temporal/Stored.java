package io.muster.temporal;

import com.google.protobuf.ByteString;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.ServiceCodecs;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.internal.Fault;
import io.muster.service.workflow.internal.Pages;
import io.temporal.api.common.v1.Payload;
import io.temporal.api.common.v1.Payloads;
import java.util.List;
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

    private Stored() {}

    /** What stays the same during one run. {@code started} is 0 in the first run, whose own start time applies. */
    record Origin(String runId, int generation, int version, Bytes inputHash, long started) {
        String stepKey(int slot) {
            return runId + (generation == 0 ? "" : "." + generation) + ":" + slot;
        }
    }

    /** The argument of a run, with what the previous run passes on. */
    record Start(Origin origin, Bytes input, List<Signal> unread, List<String> signalKeys, boolean cancelRequested) {
        Start(Origin origin, Bytes input) {
            this(origin, input, List.of(), List.of(), false);
        }
    }

    /** A signal; {@code key} is the hash of its idempotency key, or empty. */
    record Signal(String name, Bytes value, String key) {}

    /** The description of a run, which it updates before each wait and at its end. */
    record Progress(
            Origin origin,
            WorkflowState state,
            String status,
            String waitingFor,
            String failure,
            boolean cancelRequested,
            int steps,
            long updated) {
        Progress(Origin origin) {
            this(origin, WorkflowState.RUNNING, "", "", "", false, 0, 0);
        }
    }

    /** The steps that have changed since the previous update. */
    record Changes(List<HistoryEntry> steps) {}

    /** One attempt at an activity; {@code used} counts the attempts since the start or resumption of its step. */
    record Call(String stepKey, String workflowKey, int attempt, int used, Bytes arguments) {}

    /** How an attempt, a timer or a child has ended; {@code retryAfter} is -1 if no attempt follows. */
    record Outcome(Bytes value, @Nullable Fault fault, long retryAfter) {
        static Outcome of(Bytes value) {
            return new Outcome(value, null, -1);
        }
    }

    static String id(String type, String key) {
        return type + "/" + key;
    }

    /** Splits a workflow id. The name of a workflow has no slash. */
    static Pages.Position position(String id) {
        int slash = id.indexOf('/');
        return new Pages.Position(id.substring(0, Math.max(slash, 0)), id.substring(slash + 1));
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

    static Payload payload(Record value) {
        return Payload.newBuilder()
                .putMetadata("encoding", ByteString.copyFromUtf8("binary/plain"))
                .setData(ByteString.copyFrom(encode(value)))
                .build();
    }

    static Payloads payloads(Record value) {
        return Payloads.newBuilder().addPayloads(payload(value)).build();
    }
}
