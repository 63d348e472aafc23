package io.muster.testing.load;

import io.muster.testing.linear.Recorder;
import org.jspecify.annotations.Nullable;

/** Converts simulated calls to their form in a history. */
final class Requests {
    private Requests() {}

    /**
     * Records in the linearizability history that the client numbered {@code process} has started a write. The write
     * sets the key to {@code serial} if {@code sets} is true, and otherwise deletes the key.
     */
    static Recorder.Call begin(Recorder recorder, int process, boolean sets, int key, long serial) {
        String name = Integer.toString(key);
        return sets
                ? recorder.call(process, "get-and-put", name, Long.toString(serial))
                : recorder.call(process, "get-and-delete", name);
    }

    /**
     * Records in the linearizability history that a call succeeded and returned {@code value}. A value of 0 means that
     * the key was absent. Does nothing if {@code call} is null.
     */
    static void succeeded(Recorder.@Nullable Call call, long value) {
        if (call != null) {
            call.ok(value == 0 ? null : Long.toString(value));
        }
    }

    /**
     * Records in the linearizability history that a call failed. {@code definite} is true if the call can never take
     * effect. Does nothing if {@code call} is null.
     */
    static void gaveUp(Recorder.@Nullable Call call, boolean definite) {
        if (call != null) {
            call.failed(definite);
        }
    }
}
