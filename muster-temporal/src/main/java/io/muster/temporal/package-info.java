/**
 * Runs Muster's workflows and activities on a Temporal cluster. Applications use only {@link
 * io.muster.temporal.spi.TemporalConnection}.
 *
 * <p>This package is internal: it may change in any version.
 */
@NullMarked
package io.muster.temporal;

import org.jspecify.annotations.NullMarked;
