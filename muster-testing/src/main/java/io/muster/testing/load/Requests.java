package io.muster.testing.load;

import io.muster.testing.linear.Recorder;
import org.jspecify.annotations.Nullable;

/** Converts simulated calls to their form in a history. */
final class Requests {
    private Requests() {}

    /** A write begins. */
    static Recorder.Call begin(Recorder recorder, int process, boolean sets, int key, long serial) {
        String name = Integer.toString(key);
        return sets
                ? recorder.call(process, "get-and-put", name, Long.toString(serial))
                : recorder.call(process, "get-and-delete", name);
    }

    /** A call was answered with a value, 0 standing for an absent key. */
    static void told(Recorder.@Nullable Call call, long value) {
        if (call != null) {
            call.ok(value == 0 ? null : Long.toString(value));
        }
    }

    /** A call is given up; definite if it certainly has no effect. */
    static void gaveUp(Recorder.@Nullable Call call, boolean definite) {
        if (call != null) {
            call.failed(definite);
        }
    }
}
