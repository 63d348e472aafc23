/**
 * The checks that evaluate the code of beans and of their callers. Start at {@code LocalValueCheck}.
 *
 * <p>This package is internal: it may change in any version.
 */
@NullMarked
package io.muster.cdi.extension.validation.checks;

import org.jspecify.annotations.NullMarked;
