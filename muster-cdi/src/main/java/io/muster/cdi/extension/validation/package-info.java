/**
 * Reading and checking of bean classes at deployment.
 *
 * <p>The sub-packages are layered in this order, and each may use only earlier ones: {@code flow},
 * {@code declarations}, {@code checks}.
 *
 * <p>{@code DeploymentReader} checks declarations and builds the model. {@code LocalValueCheck} then runs the one
 * data-flow analysis, {@code DataFlow}, on each method, and the other checks evaluate its trace. {@code CallTable}
 * lists the calls that are safe, and {@code EntranceCheck} follows what leaves a bean.
 * What is certainly wrong is an error, and what is unknown is a warning.
 *
 * <table>
 * <caption>The walks over bytecode, here and in {@code io.muster.bytecode}</caption>
 * <tr><th>Walk<th>Question<th>Scope<th>Answer in doubt
 * <tr><td>{@code DataFlow}<td>What does a method change, use and call?<td>the application, by injections and values
 *     <td>a warning
 * <tr><td>{@code CallerFilter}<td>Can a caller have a finding?<td>{@code DataFlow} on one method of a bean at a time
 *     <td>the caller is analyzed with all its callees
 * <tr><td>{@code LibraryCode}<td>Is a method of a library safe?<td>{@code DataFlow} on unlisted libraries, within a
 *     budget<td>a warning
 * <tr><td>{@code CodeWalk}<td>Which fields, writes and exceptions does a method name?<td>declared types
 *     <td>none; {@code DataFlow} covers the rest
 * <tr><td>{@code ReceiverWalk}<td>Can a read run on another node? Is workflow code deterministic?<td>the injected and
 *     instantiated classes<td>the read stays; a replay checks the workflow
 * <tr><td>{@code Containment}<td>Can a copy of the beans change a live object?<td>all classes of which the copy can
 *     obtain an object<td>the rewind is refused
 * <tr><td>{@code WriteInputs}<td>Which files and properties can a write read?<td>the application and 300 classes of
 *     libraries<td>a computed name covers all that match
 * <tr><td>{@code MethodFingerprints}<td>Is a write unchanged?<td>its closed reach<td>it has changed
 * <tr><td>{@code CodeFingerprint}<td>Has any reachable class changed?<td>the application, then libraries up to a
 *     limit<td>further classes do not count
 * <tr><td>{@code ReleaseFingerprint}<td>Can two replicas compare their states?<td>the types in a machine's signatures
 *     <td>other classes do not count
 * </table>
 *
 * <p>This package is internal: it may change in any version.
 */
@NullMarked
package io.muster.cdi.extension.validation;

import org.jspecify.annotations.NullMarked;
