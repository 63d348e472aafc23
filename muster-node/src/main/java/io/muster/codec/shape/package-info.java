/**
 * Encodes, decodes and digests values. A <em>shape</em> does that for one Java type, and refers to the shapes of its
 * components. {@link io.muster.codec.shape.Shape} documents the format.
 *
 * <p>This package is internal: it may change in any version. It belongs to the node's codec layer.
 */
@NullMarked
package io.muster.codec.shape;

import org.jspecify.annotations.NullMarked;
