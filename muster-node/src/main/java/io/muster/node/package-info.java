/**
 * Assembly, life cycle and administration of a node.
 *
 * <p>This package builds a node from its sub-packages. They are layered in this order, and each may use only earlier
 * ones: {@code env}, {@code peer}, {@code call}, {@code storage}, {@code snapshots}, {@code divergence}, {@code state},
 * {@code membership}, {@code write}, {@code loop}, {@code client}, {@code groups}, {@code bootstrap}.
 *
 * <p>This package is internal: it may change in any release.
 */
@NullMarked
package io.muster.node;

import org.jspecify.annotations.NullMarked;
