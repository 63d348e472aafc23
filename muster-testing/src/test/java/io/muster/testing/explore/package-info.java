/**
 * An exhaustive search over every interleaving of a few production replicas, terms, entries and crashes. {@link
 * io.muster.testing.explore.Explorer} describes the algorithm and its reductions.
 */
@NullMarked
package io.muster.testing.explore;

import org.jspecify.annotations.NullMarked;
