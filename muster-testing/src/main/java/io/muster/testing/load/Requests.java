package io.muster.testing.load;

import io.muster.testing.linear.Recorder;
import org.jspecify.annotations.Nullable;

/** Converts simulated calls to their form in a history. */
final class Requests {
    private Requests() {}

    /** Records the start of a write. */
    static Recorder.Call begin(Recorder recorder, int process, boolean sets, int key, long serial) {
        String name = Integer.toString(key);
        return sets
                ? recorder.call(process, "get-and-put", name, Long.toString(serial))
                : recorder.call(process, "get-and-delete", name);
    }

    /** Records the result of a call, where 0 means that the key was absent. */
    static void succeeded(Recorder.@Nullable Call call, long value) {
        if (call != null) {
            call.ok(value == 0 ? null : Long.toString(value));
        }
    }

    /** Records that a call failed. {@code definite} means that it can never take effect. */
    static void gaveUp(Recorder.@Nullable Call call, boolean definite) {
        if (call != null) {
            call.failed(definite);
        }
    }
}
