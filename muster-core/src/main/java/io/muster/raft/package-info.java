/**
 * The Raft algorithm as a pure function: {@code Replica.step(Input, Effects)}.
 *
 * <p>This package is internal, except for these types, which are public API: {@code Entry}, {@code EntryId},
 * {@code EntryKind}, {@code HardState}, {@code Payload}, {@code Restored}, {@code SnapshotMark}, {@code TermRuns},
 * {@code Write}, {@code InvariantViolation}, {@code Effect}, {@code Message}, {@code Refusal} and {@code Role}. The
 * unstable scenario kit of {@code muster-testing} also exposes {@code Status}, {@code Input}, {@code Membership},
 * {@code ElectionTiming}, {@code ReplicationLimits}, {@code ReplicaConfig} and {@code Proposal}.
 *
 * <p><b>Driver contract.</b> Only one thread at a time calls {@code step} on a replica. After each call, the driver
 * executes the effects in order:
 *
 * <ul>
 *   <li>It stores {@link io.muster.raft.Write} effects in sequence order. When all writes up to a sequence number are
 *       durable, it reports {@link io.muster.raft.Input.Persisted}. It never reports early; reports may be late, merged
 *       or out of order. If a write fails, it stops the replica permanently, because a retry after a failed fsync
 *       proves nothing.
 *   <li>It may send {@link io.muster.raft.Effect.Send} messages immediately. {@code Effects} holds back a message that
 *       depends on a write and releases it in the step that handles the matching {@code Persisted}.
 *   <li>It executes {@link io.muster.raft.Effect.Apply} in order, each index once, and reports
 *       {@link io.muster.raft.Input.Applied}.
 *   <li>It answers {@link io.muster.raft.Effect.Fetch} with {@link io.muster.raft.Input.Fetched}. The entries reflect
 *       the log as of the writes issued so far, or an earlier state.
 * </ul>
 *
 * <p>Time is the tick number in {@link io.muster.raft.Input.Tick}. Whenever the tick has changed, the driver passes it
 * before other inputs. Randomness is seeded. The package uses no threads, locks, clocks, files, sockets or global
 * state, so the simulator runs the same code as production.
 *
 * <p>Messages may be lost, duplicated, delayed and reordered, but their sender is trusted: the transport verifies
 * cluster, node and incarnation, and drops messages that were in flight when either side restarted.
 *
 * <p>A violated invariant produces {@link io.muster.raft.Effect.Halt}, after which the replica no longer responds.
 */
@NullMarked
package io.muster.raft;

import org.jspecify.annotations.NullMarked;
