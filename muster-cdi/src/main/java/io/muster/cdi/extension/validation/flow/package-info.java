/**
 * The data-flow analysis {@code DataFlow}, its models of the JDK and of libraries, and the simpler walks over
 * bytecode.
 *
 * <p>This package is internal: it may change in any version.
 */
@NullMarked
package io.muster.cdi.extension.validation.flow;

import org.jspecify.annotations.NullMarked;
