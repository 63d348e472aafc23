/**
 * The table of the outbox, and the relay that delivers its rows.
 *
 * <p>This package is internal: it may change in any version.
 */
@NullMarked
package io.muster.service.outbox.internal;

import org.jspecify.annotations.NullMarked;
