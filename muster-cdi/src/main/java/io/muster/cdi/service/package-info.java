/**
 * Binds the services to CDI using only CDI Lite features: beans, producers and interceptors. The code for replicated
 * beans reaches the services only through {@link io.muster.cdi.extension.model.Addon}.
 *
 * <p>This package is internal: it may change in any version.
 */
@NullMarked
package io.muster.cdi.service;

import org.jspecify.annotations.NullMarked;
