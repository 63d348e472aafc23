package io.muster.node.call;

/**
 * A write that another node forwarded to this leader.
 *
 * <p>It is answered once and never forwarded again, so calls cannot loop.
 *
 * @param peer node key of the asking node
 * @param token its name for the call
 */
public record RemoteCall(long peer, long token) implements Waiter {}
