/**
 * Clocks, threads, health, metrics and events of a node.
 *
 * <p>The simulator replaces the clocks and threads. Any thread may use these classes.
 *
 * <p>This package is internal: it may change in any version. It belongs to the node's runtime layer.
 */
@NullMarked
package io.muster.node.env;

import org.jspecify.annotations.NullMarked;
