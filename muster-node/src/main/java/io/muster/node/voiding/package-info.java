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
 *       io.muster.apply.entry.VoidEntry}. A stopped replica reads ahead in its log to find it.
 * </ul>
 *
 * <p>A write may have been answered by a member that is absent, by an earlier process, or from a lost data directory.
 * Then only an operator can void it. A replica that has run a voided write notices that at the entry which voids it.
 *
 * <p>A write that reaches its time limit keeps running, and its replica only <em>votes</em> for a void. Once all vote,
 * each ends its run. Only then are promises collected, so no replica is bound while another can still answer.
 *
 * <table>
 *   <caption>The states of a replica that waits at a write, which {@code StopStage} derives</caption>
 *   <tr><th>State<th>The write<th>The replica<th>Next
 *   <tr><td>RUNNING<td>runs within its limit<td>waits<td>serving, OVERDUE, ABANDONED
 *   <tr><td>OVERDUE<td>runs beyond its limit<td>votes for a void<td>serving, ABANDONED
 *   <tr><td>ABANDONED<td>runs, but will be discarded<td>interrupts it<td>any state below, or a halt
 *   <tr><td>UNDECIDED<td>has ended, or never began<td>rebuilds, promises if asked<td>OVERTAKEN, VOIDED, OVERDUE
 *   <tr><td>OVERTAKEN<td>lies behind another replica<td>fetches that state<td>serving, UNDECIDED
 *   <tr><td>VOIDED<td>is voided in the log<td>finishes its rebuild<td>serving, UNREBUILDABLE
 *   <tr><td>UNREBUILDABLE<td>is voided in the log<td>repeats a failed rebuild<td>serving, OVERTAKEN
 * </table>
 *
 * <p>{@code RunningWrite} acts in the first three states, and {@code StoppedWrite} in the others.
 *
 * <p>This package is internal: it may change in any version. It belongs to the node's runtime layer.
 */
@NullMarked
package io.muster.node.voiding;

import org.jspecify.annotations.NullMarked;
