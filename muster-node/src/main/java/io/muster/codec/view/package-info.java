/**
 * Shows values and states as JSON with their sensitive members masked, and reads values from JSON.
 *
 * <p>This package is internal: it may change in any version. It belongs to the node's codec layer.
 */
@NullMarked
package io.muster.codec.view;

import org.jspecify.annotations.NullMarked;
