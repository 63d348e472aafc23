/**
 * The record format shared by the log and the wire protocol.
 *
 * <p>This package is internal, except for these types, which are public API: {@link io.muster.record.RecordFormat}.
 */
@NullMarked
package io.muster.record;

import org.jspecify.annotations.NullMarked;
