/**
 * Authentication and encryption of connections between nodes, with the TLS 1.3 of the JDK. The transport thread owns
 * the sessions; handshake computations and file reads run on other threads.
 *
 * <p>This package is internal.
 *
 * <p>This package belongs to the node's transport layer.
 */
@NullMarked
package io.muster.tls;

import org.jspecify.annotations.NullMarked;
