/**
 * An HTTP server for health, metrics and management, for nodes without CDI. It needs the module {@code jdk.httpserver}.
 *
 * <p>This package is public API.
 */
@NullMarked
package io.muster.service.http;

import org.jspecify.annotations.NullMarked;
