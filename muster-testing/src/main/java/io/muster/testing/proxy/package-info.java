/**
 * TCP proxies that inject network faults between real processes, without root privileges or external tools.
 * {@link io.muster.testing.proxy.TcpProxy} proxies one port, and {@link io.muster.testing.proxy.Links} connects every
 * pair of nodes. {@link io.muster.testing.proxy.Link} controls the faults of one direction.
 *
 * <p>This package is public API.
 *
 * <p>Each connection uses four virtual threads. The state of a link is guarded by its lock.
 */
@NullMarked
package io.muster.testing.proxy;

import org.jspecify.annotations.NullMarked;
