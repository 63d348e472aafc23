/**
 * The front end for containers that have only CDI Lite, such as Quarkus. A build compatible extension records the
 * application's classes, and the checks of the portable extension run on them at the start. The container's own bean
 * is the facade of a replicated class, beside a replica instance that this package creates.
 *
 * <p>This package is internal: it may change in any release.
 */
@NullMarked
package io.muster.cdi.extension.lite;

import org.jspecify.annotations.NullMarked;
