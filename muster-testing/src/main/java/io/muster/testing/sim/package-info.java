/**
 * Simulated time, network, disks and nodes, all determined by one seed.
 *
 * <p>This package is internal: it may change in any version. Tests can use it through {@code SimCluster} as the
 * scenario kit, which is unstable.
 *
 * <p>Everything runs on the thread that calls {@link io.muster.testing.sim.SimScheduler#runNext}. The nodes run the
 * production core, log, frames and replicated state. Only time, the network, the disk and threads are simulated. To
 * keep seeds reproducible, the code uses no real clock, thread, identity hash, unordered iteration or floating point.
 * Each concern has its own random source, so a change to one does not affect the others.
 */
@NullMarked
package io.muster.testing.sim;

import org.jspecify.annotations.NullMarked;
