/**
 * TCP connections between members. The thread that calls {@link io.muster.transport.Transport#poll} owns the only
 * selector, so reading, Raft processing, encoding and writing need no hand-off between threads. The only other threads
 * are short-lived ones for host name lookups.
 *
 * <p>Each pair of members has two connections, one per {@link io.muster.transport.Lane}, both opened by the node with
 * the smaller key. Buffered bytes per peer, memory for large frames, connections and all waits are bounded.
 *
 * <p>This package is internal, except for these types, which are public API:
 * {@link io.muster.transport.DisconnectReason}.
 *
 * <p>This package belongs to the node's transport layer.
 */
@NullMarked
package io.muster.transport;

import org.jspecify.annotations.NullMarked;
