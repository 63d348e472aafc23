/**
 * The replicated leases and locks, and the lease under which this node holds its locks.
 *
 * <p>This package is internal: it may change in any version.
 */
@NullMarked
package io.muster.service.lock.internal;

import org.jspecify.annotations.NullMarked;
