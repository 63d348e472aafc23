/**
 * The invariant checkers of the simulator, one class per invariant. Each class comment names the invariant's id.
 *
 * <p>This package is internal: it may change in any version. The types that the unstable scenario kit exposes are
 * equally unstable.
 *
 * <p>Checkers see nodes only through {@link io.muster.testing.checker.NodeView}.
 * {@link io.muster.testing.checker.Checkers} notifies them of all events on the simulation thread. They run after every
 * event, so their work is proportional to what changed. A checker reports a violation by throwing
 * {@link io.muster.raft.InvariantViolation} with both conflicting facts.
 */
@NullMarked
package io.muster.testing.checker;

import org.jspecify.annotations.NullMarked;
