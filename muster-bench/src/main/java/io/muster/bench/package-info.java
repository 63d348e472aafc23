/**
 * Benchmarks that run on one machine: writes, recovery, large state, many groups, and the simulator.
 *
 * <p>This package is internal: it may change in any release.
 */
@NullMarked
package io.muster.bench;

import org.jspecify.annotations.NullMarked;
