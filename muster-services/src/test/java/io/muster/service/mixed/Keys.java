package io.muster.service.mixed;

import org.jspecify.annotations.Nullable;

/** Whether the load sends idempotency keys. Without them, an oracle must notice the repeated requests. */
enum Keys {
    SENT,
    OMITTED;

    @Nullable
    String of(String request) {
        return this == SENT ? request : null;
    }
}
