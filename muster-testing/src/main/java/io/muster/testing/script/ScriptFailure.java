package io.muster.testing.script;

import org.jspecify.annotations.Nullable;

/** Thrown when a script is invalid or an expectation fails. The message starts with the file and line. */
public final class ScriptFailure extends AssertionError {
    private static final long serialVersionUID = 1L;

    /**
     * Names the place.
     *
     * @param place file and line
     * @param what what is wrong there
     * @param cause what was thrown, if anything
     */
    ScriptFailure(String place, String what, @Nullable Throwable cause) {
        super(place + ": " + what, cause);
    }
}
