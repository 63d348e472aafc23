/**
 * Black-box tests for any service that embeds Muster: a cluster of real processes, recorded load, verified faults, and
 * checks of the responses. The kit uses only the service's command line, its HTTP port with {@code /health/ready} and
 * {@code /muster/status}, and the status code contract ({@link io.muster.testing.process.Answer#verdict()}).
 *
 * <p>This package is public API.
 *
 * <p>{@link io.muster.testing.process.ProcessCluster} starts the nodes. {@link io.muster.testing.process.Run} applies
 * {@linkplain io.muster.testing.process.Workload workloads} and {@linkplain io.muster.testing.process.Nemesis faults}
 * to them. The kit requires a POSIX system ({@code sh}, {@code kill}) but no root privileges.
 */
@NullMarked
package io.muster.testing.process;

import org.jspecify.annotations.NullMarked;
