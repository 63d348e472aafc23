/**
 * The reports of background work that makes no progress.
 *
 * <p>This package is internal: it may change in any version.
 */
@NullMarked
package io.muster.service.internal.stalls;

import org.jspecify.annotations.NullMarked;
