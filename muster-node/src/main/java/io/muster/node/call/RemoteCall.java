package io.muster.node.call;

/**
 * A write that another node forwarded to this leader.
 *
 * <p>It is answered once and never forwarded again, so calls cannot loop.
 *
 * @param peer node key of the asking node
 * @param token identifies the call on that node
 */
public record RemoteCall(long peer, long token) implements Waiter {}
