/**
 * The backup file format: manifest, chunks, compression and encryption. The storage code uses it too.
 *
 * <p>This package is internal: it may change in any version. It belongs to the node's runtime layer.
 */
@NullMarked
package io.muster.node.backup.format;

import org.jspecify.annotations.NullMarked;
