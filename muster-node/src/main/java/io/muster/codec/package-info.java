/**
 * The typed MessagePack codec for the arguments, results, exceptions and state of replicated beans.
 *
 * <p>{@link io.muster.codec.Codecs} reads generic signatures once, at deployment, and builds a tree of shapes for each.
 * Only a snapshot names classes, and only subclasses of declared ones; see {@link io.muster.codec.Subclasses}.
 * Unsupported types are reported with their path before the first call. {@link io.muster.codec.Shape} documents the
 * format, which uses no extension types, so any MessagePack tool can read it.
 *
 * <p>Input is untrusted. Lengths and depth are checked before allocation, and invalid input causes a
 * {@link io.muster.codec.MalformedValueException}, never an {@code Error}.
 *
 * <p>{@code Codecs} is confined to the deploying thread; the codecs that it builds are immutable and shared.
 *
 * <p>This package is internal: it may change in any release. It belongs to the node's codec layer.
 */
@NullMarked
package io.muster.codec;

import org.jspecify.annotations.NullMarked;
