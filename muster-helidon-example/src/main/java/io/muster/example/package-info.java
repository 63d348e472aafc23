/**
 * An example application: three replicated beans behind REST resources.
 *
 * <p>This package is internal: it may change in any release.
 */
@NullMarked
package io.muster.example;

import org.jspecify.annotations.NullMarked;
