/**
 * Faults for clusters of real processes, one per class. Each injects its fault and verifies it by evidence such as an
 * exit code, a process state, blocked bytes or a system error. It then lets the callers continue, removes the fault and
 * waits for the cluster to recover.
 *
 * <p>This package is public API.
 */
@NullMarked
package io.muster.testing.process.nemesis;

import org.jspecify.annotations.NullMarked;
