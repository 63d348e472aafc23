/**
 * The releases of an application, as the log of one group records them.
 *
 * <p>At each index one release is <em>active</em>, and only a node that runs it applies commands. Such a node is a
 * <em>replica</em>; any other is on <em>standby</em>. A <em>switch</em> makes another release, its
 * <em>target</em>, active. Each of its steps is a {@link io.muster.release.ReleaseEntry}:
 *
 * <pre>
 * Entry       Proposed by           Meaning
 * Announce    each member           which release it runs, and why its trial has failed
 * Approve     an operator           the switch may pause writes for longer than their timeout
 * AcceptLoss  an operator           the target may discard values
 * Prepare     a node of the target  asks for the precopy: the large maps, which are copied while writes continue
 * Seal        a node of the target  all nodes skip the commands that follow, and their callers retry
 * Report      a former replica      the last command that it has applied, so that a snapshot can be the base
 * Chunk       a donor               a part of the precopy or, after the seal, of the base: the state at the seal
 *             a node of the target  a part of its {@link io.muster.release.FirstState}; "First" below
 * Open        a node of the target  it has loaded the base, and the target is now active
 * Abort       any member            the active release stays
 * </pre>
 *
 * <p>The next table gives the {@link io.muster.release.SwitchStage} after each entry. "-" means that the entry is
 * ignored, and "=" that it is recorded within the stage. "Others" are the first three entries above. {@code
 * SwitchStageTest} checks every cell.
 *
 * <pre>
 * Stage      Prepare    Seal       Chunk      First      Report     Open       Abort      Others
 * NONE       -          SEALED     -          -          -          -          -          -
 * UNOPENED   -          SEALED     -          -          -          -          -          =
 * ACTIVE     PREPARING  SEALED     -          -          -          -          -          =
 * PREPARING  -          SEALED     PREPARED   -          -          -          ACTIVE     =
 * PREPARED   -          SEALED     -          -          -          -          ACTIVE     =
 * SEALED     -          -          HAS_BASE   HAS_FIRST  =          -          ACTIVE     =
 * HAS_FIRST  -          -          HAS_BOTH   -          =          -          ACTIVE     =
 * HAS_BASE   -          -          -          HAS_BOTH   =          ACTIVE     ACTIVE     =
 * HAS_BOTH   -          -          -          -          =          ACTIVE     ACTIVE     =
 * </pre>
 *
 * <ul>
 *   <li>Only the last chunk of a copy changes the stage. An entry that names another switch is ignored.
 *   <li>{@code Abort} leads to {@code UNOPENED} if no release has ever opened.
 *   <li>{@code Seal} discards a precopy that is incomplete, or that was copied for another target.
 *   <li>A node of the target loads the precopy at {@code PREPARED}, and the base at {@code HAS_BOTH}. It loads the
 *       base at {@code HAS_BASE} in a group's first switch, if its code has no first state, or if an {@code Open}
 *       arrives there.
 * </ul>
 *
 * <p>The rules hold when an entry is applied, not when it is appended. Any node may therefore propose any entry, any
 * number of times. Everything here is a function of the log, without clocks, I/O or threads.
 *
 * <p>This package is internal: it may change in any version. It belongs to the node's runtime layer.
 */
@NullMarked
package io.muster.release;

import org.jspecify.annotations.NullMarked;
