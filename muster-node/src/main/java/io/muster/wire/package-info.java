/**
 * The wire format of Raft messages, calls and handshakes. This package defines the layout of every frame (see
 * {@link io.muster.wire.FrameCodec}) and validates input before allocating. It has no sockets, threads or state, and is
 * used by both the transport and the simulator.
 *
 * <p>This package is internal: it may change in any version. It belongs to the node's transport layer.
 */
@NullMarked
package io.muster.wire;

import org.jspecify.annotations.NullMarked;
