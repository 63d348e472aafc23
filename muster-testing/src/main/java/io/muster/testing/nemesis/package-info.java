/**
 * The faults of the simulator, one kind per class, and the swarm that combines them. Each seed chooses its kinds, rates
 * and intensities, because enabling everything at once hides more bugs than it finds.
 *
 * <p>This package is internal: it may change in any version.
 */
@NullMarked
package io.muster.testing.nemesis;

import org.jspecify.annotations.NullMarked;
