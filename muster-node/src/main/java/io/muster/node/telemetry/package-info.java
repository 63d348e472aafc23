/**
 * The health, metrics, spans and logger name of a node. Any thread may use these classes.
 *
 * <p>This package is internal: it may change in any version. It belongs to the node's runtime layer.
 */
@NullMarked
package io.muster.node.telemetry;

import org.jspecify.annotations.NullMarked;
