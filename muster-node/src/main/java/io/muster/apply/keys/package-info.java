/**
 * The idempotency keys of a group: their replicated table, its receipts, and the node's budget for them.
 *
 * <p>This package is internal: it may change in any version. It belongs to the node's runtime layer.
 */
@NullMarked
package io.muster.apply.keys;

import org.jspecify.annotations.NullMarked;
