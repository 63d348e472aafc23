/**
 * The replicated beans, methods and problems that deployment found.
 *
 * <p>This package is internal: it may change in any version.
 */
@NullMarked
package io.muster.cdi.extension.model;

import org.jspecify.annotations.NullMarked;
