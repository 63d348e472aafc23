/**
 * One randomized simulation in which all recovery mechanisms overlap. {@link
 * io.muster.testing.combined.CombinedRun} connects the parts, which use only the node's public API and the interfaces
 * of a handler. All times are virtual milliseconds, unless a name says otherwise.
 */
package io.muster.testing.combined;
