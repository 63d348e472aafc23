/**
 * Read options and client sessions, which give read-your-writes and monotonic reads across nodes. Does not depend on
 * the runtime.
 *
 * <p>This package is public API.
 *
 * <p>This package belongs to the node's API layer.
 */
@NullMarked
package io.muster.read;

import org.jspecify.annotations.NullMarked;
