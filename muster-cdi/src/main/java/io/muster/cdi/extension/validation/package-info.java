/**
 * Reading and checking of bean classes at deployment.
 *
 * <p>This package is internal: it may change in any version.
 */
@NullMarked
package io.muster.cdi.extension.validation;

import org.jspecify.annotations.NullMarked;
