/**
 * Starts the services on a node, for programs without CDI. Start with {@link io.muster.service.Services}.
 *
 * <p>This package is public API.
 */
@NullMarked
package io.muster.service;

import org.jspecify.annotations.NullMarked;
