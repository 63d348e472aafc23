package io.muster.service.internal.stalls;

import java.time.Duration;

/**
 * Work that is due and has made no progress for some time.
 *
 * @param subject the type, queue, consumer, schedule or relay
 * @param cause why it does not move, without values of the application; equal causes are added up
 * @param example a whole message, which only administrators may see; or empty
 * @param age the time since its last progress
 * @param refused whether a database or another group refuses it, so that no code of the application explains the delay
 */
public record Stall(WorkKind kind, String subject, String cause, String example, Duration age, boolean refused) {
    /** Creates the stall of work that depends on the application's code. */
    public Stall(WorkKind kind, String subject, String cause, String example, Duration age) {
        this(kind, subject, cause, example, age, false);
    }
}
