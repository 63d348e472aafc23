/**
 * Checks the declarations of replicated classes and builds their model. Start at {@code DeploymentReader}.
 *
 * <p>This package is internal: it may change in any version.
 */
@NullMarked
package io.muster.cdi.extension.validation.declarations;

import org.jspecify.annotations.NullMarked;
