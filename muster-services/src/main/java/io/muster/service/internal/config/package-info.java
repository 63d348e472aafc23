/**
 * The configuration keys of the services, and the rules between them.
 *
 * <p>This package is internal.
 */
@NullMarked
package io.muster.service.internal.config;

import org.jspecify.annotations.NullMarked;
