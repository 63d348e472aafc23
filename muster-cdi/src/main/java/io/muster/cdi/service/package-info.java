/**
 * Binds the services to CDI with what CDI Lite has: beans, producers and interceptors. The bean code reaches
 * them only through {@link io.muster.cdi.extension.model.Addon}.
 *
 * <p>This package is internal: it may change in any release.
 */
@NullMarked
package io.muster.cdi.service;

import org.jspecify.annotations.NullMarked;
