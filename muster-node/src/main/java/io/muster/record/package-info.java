/**
 * The record format shared by the log and the wire protocol.
 *
 * <p>This package is internal, except for these types, which are public API: {@link io.muster.record.RecordFormat}.
 *
 * <p>This package belongs to the node's storage layer.
 */
@NullMarked
package io.muster.record;

import org.jspecify.annotations.NullMarked;
