/**
 * Maps, multimaps, sets, lists, queues, references, counters, ids, latches and barriers that all nodes share.
 *
 * <p>This package is public API.
 */
@NullMarked
package io.muster.service.collection;

import org.jspecify.annotations.NullMarked;
