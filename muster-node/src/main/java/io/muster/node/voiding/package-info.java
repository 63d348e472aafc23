/**
 * What a group does when a write throws an {@link java.lang.Error}, cannot be decoded or never returns.
 *
 * <p>The replica <em>stops</em> before that write, rebuilds its state from a snapshot and the log, and keeps voting.
 * One of two things ends the stop:
 *
 * <ul>
 *   <li>Another replica has applied the write. The stopped one restores a snapshot of that replica.
 *   <li>The write is <em>voided</em>. A stopped replica asks every member that holds the state. If each has stopped
 *       there and is certain that it never made the write visible, each <em>promises</em> on its disk that it never
 *       will. A member that was never sent the write need not answer. The leader then appends a {@link
 *       io.muster.apply.VoidEntry}. A stopped replica reads ahead in its log to find it.
 * </ul>
 *
 * <p>A write may have been answered by a member that is absent, by an earlier process, or from a lost data directory.
 * Then only an operator can void it. A replica that has run a voided write notices that at the entry which voids it.
 *
 * <p>This package is internal: it may change in any release. It belongs to the node's runtime layer.
 */
@NullMarked
package io.muster.node.voiding;

import org.jspecify.annotations.NullMarked;
