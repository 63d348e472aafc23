/**
 * Maps, sets, lists, priority queues, references and counters that all nodes share.
 *
 * <p>This package is public API.
 */
@NullMarked
package io.muster.service.collection;

import org.jspecify.annotations.NullMarked;
