package io.muster.service.outbox.internal;

import io.muster.service.internal.Bytes;

/**
 * A committed row, as the relay reads it. Times are milliseconds since the epoch.
 *
 * @param id its identity
 * @param target its kind and target
 * @param payload its encoded {@link RowAction}
 * @param created when it was written
 * @param keyNumber how many of its idempotency keys have been spent on refusals
 * @param doubtSince when the first attempt began whose outcome is not known, or 0 if there is none
 * @param dead whether it is a dead letter
 */
record Row(RowId id, Target target, Bytes payload, long created, int keyNumber, long doubtSince, boolean dead) {
    /** Returns the key under which the cluster applies this row once, whichever node sends it. */
    String idempotencyKey() {
        return "outbox/" + id + "/" + keyNumber;
    }
}
