/**
 * The node's threading primitives: loop tasks, their executors and the queues between them.
 *
 * <p>A {@link io.muster.duty.Duty} is a task without a thread, and a {@link io.muster.duty.DutyRunner} runs it on one.
 * Threads communicate only through a {@link io.muster.duty.Mailbox}, and are woken by a
 * {@link io.muster.duty.WakeSignal}.
 * Thread-confined state is annotated with {@link io.muster.duty.ConfinedTo} and checks its
 * {@link io.muster.duty.Owner}.
 *
 * <p>This package is internal: it may change in any version. It belongs to the node's transport layer.
 */
@NullMarked
package io.muster.duty;

import org.jspecify.annotations.NullMarked;
