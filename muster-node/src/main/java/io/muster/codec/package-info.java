/**
 * The typed MessagePack codecs for the arguments, results and exceptions of replicated beans.
 *
 * <p>{@link io.muster.codec.Codecs} reads generic signatures once, at deployment, and reports each unsupported type
 * with its path before the first call. It is confined to the deploying thread. The codecs that it builds are immutable
 * and shared.
 *
 * <p>This package is built on {@code shape}, {@code type} and {@code msgpack}. The packages {@code state} and {@code
 * view} are built on it.
 *
 * <p>This package is internal: it may change in any version. It belongs to the node's codec layer.
 */
@NullMarked
package io.muster.codec;

import org.jspecify.annotations.NullMarked;
