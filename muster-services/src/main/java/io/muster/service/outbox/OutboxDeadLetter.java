package io.muster.service.outbox;

import java.time.Instant;

/**
 * A committed row of the outbox that is not relayed until an operator retries or drops it. It shows no values.
 *
 * @param id its id
 * @param kind {@code start}, {@code job}, {@code signal}, {@code tell} or {@code publish}
 * @param target the execution or entity as {@code type/key}, or the topic
 * @param created when it was written
 * @param failure why it was refused, beginning with the error code
 * @param waiting the number of later rows of its transaction, which wait for it
 */
public record OutboxDeadLetter(String id, String kind, String target, Instant created, String failure, int waiting) {}
