/**
 * Integrates Muster with containers that have only CDI Lite, such as Quarkus. A build compatible extension records the
 * application's classes, and the checks of the portable extension run on them at startup. The container's own bean
 * serves as the facade of a replicated class, and this package creates a separate replica instance.
 *
 * <p>This package is internal: it may change in any version.
 */
@NullMarked
package io.muster.cdi.extension.lite;

import org.jspecify.annotations.NullMarked;
