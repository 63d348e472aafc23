/**
 * Binds the services to CDI with what CDI Lite has: beans, producers and interceptors. A container's extension passes
 * the application's classes to {@link io.muster.cdi.service.ServiceDeployment}, which is the only discovery seam.
 *
 * <p>This package is internal: it may change in any release.
 */
@NullMarked
package io.muster.cdi.service;

import org.jspecify.annotations.NullMarked;
