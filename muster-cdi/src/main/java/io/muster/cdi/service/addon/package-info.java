/**
 * Connects the services to the CDI extensions: it passes the classes of an application to the service bindings, and
 * checks the code of its workflows.
 *
 * <p>This package is internal: it may change in any version.
 */
@NullMarked
package io.muster.cdi.service.addon;

import org.jspecify.annotations.NullMarked;
