/**
 * The payloads of log entries, the outcomes of applying them, and the limits and hashes that all replicas share.
 *
 * <p>This package is internal: it may change in any version. It belongs to the node's runtime layer.
 */
@NullMarked
package io.muster.apply.entry;

import org.jspecify.annotations.NullMarked;
