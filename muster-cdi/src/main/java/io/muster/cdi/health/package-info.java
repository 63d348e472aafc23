/**
 * Startup, readiness and liveness checks, registered only if MicroProfile Health is present.
 *
 * <p>This package is internal: it may change in any version.
 */
@NullMarked
package io.muster.cdi.health;

import org.jspecify.annotations.NullMarked;
