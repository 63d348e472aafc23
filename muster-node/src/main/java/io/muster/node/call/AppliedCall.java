package io.muster.node.call;

import io.muster.apply.Applied;

/**
 * The result of an applied entry, for the call that waits for it.
 *
 * @param waiter who waits
 * @param index position of the entry
 * @param result what applying it gave
 */
public record AppliedCall(Waiter waiter, long index, Applied result) {}
