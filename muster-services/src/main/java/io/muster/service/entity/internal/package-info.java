/**
 * Runs entities on the leaders of their shards, and implements their clients.
 *
 * <p>This package is internal: it may change in any version.
 */
@NullMarked
package io.muster.service.entity.internal;

import org.jspecify.annotations.NullMarked;
