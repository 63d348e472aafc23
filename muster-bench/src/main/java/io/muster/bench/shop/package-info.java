/**
 * The Helidon service of the benchmark over HTTP: one resource on each of four stores.
 *
 * <p>This package is internal: it may change in any release.
 */
@NullMarked
package io.muster.bench.shop;

import org.jspecify.annotations.NullMarked;
