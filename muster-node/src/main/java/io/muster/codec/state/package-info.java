/**
 * Saves and restores the fields of a bean or state machine.
 *
 * <p>A snapshot keeps more than the content of values. Its <em>notes</em> record shared references, wrappers and
 * subclasses. Only a snapshot names classes, and only subclasses of declared ones.
 *
 * <p>This package is internal: it may change in any version. It belongs to the node's codec layer.
 */
@NullMarked
package io.muster.codec.state;

import org.jspecify.annotations.NullMarked;
