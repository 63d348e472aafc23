package io.muster.node.call;

/** A local or forwarded call that waits for an entry of this leader to be applied. */
public sealed interface Waiter permits WriteCall, RemoteCall {}
