/**
 * The builds of an application that have run in the cluster, and the work that waits for one of them.
 *
 * <p>This package is internal: it may change in any version.
 */
@NullMarked
package io.muster.service.internal.builds;

import org.jspecify.annotations.NullMarked;
