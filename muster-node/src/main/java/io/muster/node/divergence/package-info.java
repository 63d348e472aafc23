/**
 * Detection of replicas whose results or state differ from those of their peers.
 *
 * <p>The checks run on the applier of their group. The Raft core is not involved: a diverged replica still has a
 * correct log, so it keeps voting and acknowledging.
 *
 * <h2>Rounds</h2>
 *
 * <p>Replicas exchange a {@code Checkpoint}, with the hash of their results and sometimes a digest of their state. If a
 * digest is missing, {@code ComparisonRounds} begins a round. The tables show the next state; "-" is no change.
 * {@code ComparisonRoundsTest} and {@code VotesTest} read them.
 *
 * <p>A {@code Round} has four stages. Tick is a call of the event loop after the pauses of {@code RoundPacer}, and Need
 * is such a call while a digest is missing. Notice comes from a peer, and Marker from the log. A notice expires after
 * three seconds, so that a replayed marker causes no digest.
 *
 * <pre>
 * Stage      Tick     Need       Notice     Marker
 * IDLE       -        ANNOUNCED  NOTICED    -
 * ANNOUNCED  NOTICED  NOTICED    -          OVERTAKEN
 * NOTICED    -        ANNOUNCED  -          IDLE
 * OVERTAKEN  IDLE     IDLE       ANNOUNCED  -
 * </pre>
 *
 * <p>The leader of a large state serves while its followers hash. {@code Participation} records what it has left out.
 * The first three columns are markers: on a follower, on the leader, and on a leader against whose results a majority
 * has agreed. The replica hashes at a marker that leads to REGULAR. Deposed is the loss of leadership. On Suspect, a
 * leader that has left out a round transfers leadership.
 *
 * <pre>
 * Part      Follows  Leads    Outvoted  Deposed   Suspect
 * REGULAR   -        SKIPPED  OVERDUE   -         -
 * SKIPPED   REGULAR  -        OVERDUE   REGULAR   REGULAR
 * OVERDUE   REGULAR  SKIPPED  REGULAR   RESIGNED  RESIGNED
 * RESIGNED  REGULAR  SKIPPED  REGULAR   -         -
 * </pre>
 *
 * <p>The leader also hashes in an urgent round if no other replica can serve for it, as in the middle of a rollout on
 * three nodes. {@code CheckpointHistory} sets the routine pace of digests.
 *
 * <h2>Votes</h2>
 *
 * <p>Each replica judges only its own state. A <em>trusted</em> state may be copied, once {@code CopyGate} has seen its
 * comparison. A <em>disputed</em> state is neither copied nor replaced ({@code Dispute}). An <em>outvoted</em> state is
 * replaced ({@code Majorities}). Of the replicas in dispute, only one answers calls ({@code AnsweringReplica}).
 *
 * <p>Only voters that apply the writes count, so learners, witnesses and standbys do not. A voter that goes on standby
 * during a dispute still counts, because its state may be the right one. A sole voter's state always wins. The log
 * tells who is on standby. A member that cannot catch up may be unable to announce its release there, so it also
 * reports the release with its standing.
 *
 * <p>The table shows three voters of one build. In a checkpoint, the letter stands for the results and the digit for
 * the digest. "?" is a skipped digest, and 0 is that of a state machine that cannot hash. The leader of a large state
 * skips its digest, so its results count instead.
 *
 * <pre>
 * Own  Second  Third   Small     Large
 * a1   a1      a1      trusted   trusted
 * a1   a1      b2      trusted   trusted
 * a1   b1      b1      trusted   trusted
 * a1   a?      b2      disputed  trusted
 * a1   a?      a2      disputed  disputed
 * a1   b2      silent  disputed  disputed
 * a1   b2      c3      disputed  disputed
 * a?   b?      b?      disputed  disputed
 * a1   b?      b2      disputed  outvoted
 * a1   a2      a2      outvoted  outvoted
 * a1   b2      b2      outvoted  outvoted
 * a0   b0      b0      outvoted  outvoted
 * </pre>
 *
 * <p>This package is internal: it may change in any version. It belongs to the node's runtime layer.
 */
@NullMarked
package io.muster.node.divergence;

import org.jspecify.annotations.NullMarked;
