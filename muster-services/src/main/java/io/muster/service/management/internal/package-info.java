/**
 * The server side of the management API and the dashboard, independent of any HTTP server.
 *
 * <p>This package is internal: it may change in any version.
 */
@NullMarked
package io.muster.service.management.internal;

import org.jspecify.annotations.NullMarked;
