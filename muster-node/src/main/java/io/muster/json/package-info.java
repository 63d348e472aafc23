/**
 * Reads and writes JSON text without a library. {@link io.muster.json.JsonText} is the only parser and writer, and
 * {@link io.muster.json.Json} maps records onto it.
 *
 * <p>This package is internal: it may change in any version. It belongs to the node's codec layer.
 */
@NullMarked
package io.muster.json;

import org.jspecify.annotations.NullMarked;
