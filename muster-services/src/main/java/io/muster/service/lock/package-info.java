/**
 * Locks, semaphores and leader election, with leases and fencing tokens.
 *
 * <p>This package is public API.
 */
@NullMarked
package io.muster.service.lock;

import org.jspecify.annotations.NullMarked;
