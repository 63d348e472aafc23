/**
 * What the codec knows about Java types: generic signatures, access to members, and the JDK's collections.
 *
 * <p>This package is internal: it may change in any version. It belongs to the node's codec layer.
 */
@NullMarked
package io.muster.codec.type;

import org.jspecify.annotations.NullMarked;
