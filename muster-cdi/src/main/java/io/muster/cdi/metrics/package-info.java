/**
 * The node's gauges, registered only if MicroProfile Metrics is present.
 *
 * <p>This package is internal: it may change in any version.
 */
@NullMarked
package io.muster.cdi.metrics;

import org.jspecify.annotations.NullMarked;
