package io.muster.node.call;

import io.muster.apply.entry.Applied;

/** The result of an applied entry, for the call that waits for it. */
public record AppliedCall(Waiter waiter, long index, Applied result) {}
