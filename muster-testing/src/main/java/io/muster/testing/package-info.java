/**
 * Deterministic simulation tests that run a whole cluster on one thread. Start with
 * {@link io.muster.testing.MusterTest}.
 *
 * <p>This package is internal, except for these types, which are public API: {@code MusterTest}, {@code OnNode},
 * {@code Sim}, {@code SimFailure} and {@code Seeds}. {@code SimCluster} belongs to the unstable scenario kit.
 */
@NullMarked
package io.muster.testing;

import org.jspecify.annotations.NullMarked;
