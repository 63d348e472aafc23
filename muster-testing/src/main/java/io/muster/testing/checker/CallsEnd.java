package io.muster.testing.checker;

import java.util.function.BooleanSupplier;

/** Checks L5: every call completes, with success or with a definite or unknown failure. */
public final class CallsEnd implements Goal {
    private final BooleanSupplier idle;

    /** Creates a condition that holds once {@code idle} reports that all client calls have completed. */
    public CallsEnd(BooleanSupplier idle) {
        this.idle = idle;
    }

    @Override
    public String id() {
        return "L5";
    }

    @Override
    public String what() {
        return "every call to end";
    }

    @Override
    public boolean reached() {
        return idle.getAsBoolean();
    }
}
