/**
 * The built-in workflow engine. Executions and their journals live in the shards, and the leader of a shard replays
 * them. This package is the callers' side. {@code state} holds the rows and applies the commands, {@code replay}
 * compares code with a journal, and {@code worker} runs executions on the leader.
 *
 * <p>A <em>step</em> is one call of workflow code that the journal records. Stored and public names call its position
 * {@code slot}, and its row {@code Slot}. A <em>permit</em> lets work run: a queue grants one for a ticket, and {@code
 * ActivityPermits} grants one for each attempt on a node.
 *
 * <h2>States</h2>
 *
 * <p>Only apply changes the state of an execution. {@code JournalState} copies its row into a {@code RunEdit}, passes
 * that to the class named below, and saves it. A new execution is {@code RUNNING}, or {@code WAITING} if it has a start
 * delay or needs a permit of a queue.
 *
 * <pre>
 * From            To          Cause                                                     Class
 * RUNNING         WAITING     the code waits, and no activity runs or is due            Transition
 * RUNNING         WAITING     the execution lacks the permit of its queue               RunTickets
 * WAITING         RUNNING     a timer, signal, child, permit or cancellation arrives    RunEdit
 * RUNNING         RUNNING     continueAsNew begins a run with an empty journal          RunEnding
 * open            PARKED      a bug, a replay mismatch, a limit, a failed compensation  Transition
 * PARKED          RUNNING     a resumption, or a cancellation that can compensate       RunEdit
 * open            COMPLETED,  the leader reports the end of the code and of its         RunEnding
 *                 FAILED,     compensations
 *                 CANCELLED
 * open            CANCELLED   a job, or an execution that has not begun, is cancelled   RunCancellation
 * open            TERMINATED  an operator terminates it; no code runs                   Transition
 * PARKED, FAILED  RUNNING     a retry                                                   RunRewind
 * PARKED, closed  RUNNING     a restart, or a retried parent continues its child        RunRewind
 * </pre>
 *
 * <p>After a retry or a restart an execution is {@code WAITING} until its former children have ended and its schedule
 * has given it a turn.
 *
 * <h2>Threads</h2>
 *
 * <ul>
 *   <li>A caller's thread runs {@code JournalEngine} and {@code JournalExecution}, on any node.
 *   <li>The shard's applier runs {@code JournalState}, on every replica. It runs no code of the application.
 *   <li>On the leader, notices of apply and a scan every second make {@code JournalWorker} start a thread {@code
 *       muster-workflow} for each {@code RUNNING} execution, up to a limit. That thread replays the code through
 *       {@code LiveSteps}, and enforces the timeouts of its attempts. A long wait unwinds it, unless {@code
 *       ResidentRuns} keeps it.
 *   <li>Each attempt has a thread {@code muster-activity}, on which {@code ActivityRun} calls the activity and writes
 *       its outcome. The thread of the replay writes the timeout of an attempt that does not return, and the held
 *       result of a pure step.
 *   <li>The threads {@code muster-heartbeat} and {@code muster-queue} write the heartbeats of attempts and the limits
 *       of queues.
 * </ul>
 *
 * <p>All writes of a leader carry its token, so apply refuses those of an earlier leader.
 *
 * <h2>Locks</h2>
 *
 * <p>The tables have no lock of their own. The applier changes them under the write lock of the shard's state, and
 * other threads read them in queries, under its read lock. {@code LiveSteps}, {@code RunningAttempts} and {@code
 * RunContext} are confined to the thread of the replay. The shared objects on the leader use their own monitors, and
 * hold none while they write a command or run code of the application.
 *
 * <pre>
 * Monitor          Guards                                         May then take
 * JournalWorker    the live, queued and blocked runs of a shard   ShardTenure
 * RunWriter        the published values that no entry has yet     HeldResults, AttemptGate
 * HeldResults      the results of pure steps before their commit
 * ActivityRun      the thread in the activity, and its deadlines
 * ActivityPermits  the permits of a node, and their waiters       BurstThrottle
 * ResidentRuns     the runs that keep their threads
 * UnrunnableRuns   the waiting runs without code                  (taken inside a query)
 * </pre>
 *
 * <p>An attempt, its timeout and its termination compete for one atomic flag in {@code ActivityRun}, so that at most
 * one of them records an outcome.
 *
 * <p>This package is internal: it may change in any version.
 */
@NullMarked
package io.muster.service.workflow.internal.journal;

import org.jspecify.annotations.NullMarked;
