package io.muster.testing.script;

import org.jspecify.annotations.Nullable;

/** Thrown when a script is invalid or an expectation fails. The message starts with the file and line. */
public final class ScriptFailure extends AssertionError {
    private static final long serialVersionUID = 1L;

    /** Creates a failure at {@code place}, a file name and line. */
    ScriptFailure(String place, String what, @Nullable Throwable cause) {
        super(place + ": " + what, cause);
    }
}
