/**
 * Writes and reads MessagePack, without knowing any Java type. It uses no extension types, so any MessagePack tool can
 * read its output.
 *
 * <p>Input is untrusted. Lengths and depth are checked before allocation, and invalid input causes a {@link
 * io.muster.codec.msgpack.MalformedValueException}, never an {@code Error}.
 *
 * <p>This package is internal: it may change in any version. It belongs to the node's codec layer.
 */
@NullMarked
package io.muster.codec.msgpack;

import org.jspecify.annotations.NullMarked;
