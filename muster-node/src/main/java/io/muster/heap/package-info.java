/**
 * How full the heaps of the members are, and how much more they can hold.
 *
 * <p>This package is internal: it may change in any version.
 */
@NullMarked
package io.muster.heap;

import org.jspecify.annotations.NullMarked;
